<!--
  Assembly attributes name Orleans's manifests, so the native compiler would keep every codec, copier and grain proxy that they list.
  The native agent uses CodecTable and never runs a manifest.
-->
<linker>
  <assembly fullname="Orleans.Serialization">
    <type fullname="Orleans.Serialization.Configuration.TypeManifestProviderBase">
      <method body="remove" signature="System.Void Microsoft.Extensions.Options.IConfigureOptions&lt;Orleans.Serialization.Configuration.TypeManifestOptions&gt;.Configure(Orleans.Serialization.Configuration.TypeManifestOptions)" />
    </type>
  </assembly>
</linker>
