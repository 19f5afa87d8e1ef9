<?xml version="1.0" encoding="utf-8"?>
<!-- Orleans generates these constructors and is their only caller. They gain a parameter when their message gains a field. -->
<Suppressions>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:OrleansCodeGen.MesosOrleans.Protocol.Codec_DockerImage.#ctor(Orleans.Serialization.Activators.IActivator{MesosOrleans.Protocol.DockerImage})</Target>
    <Left>lib/net10.0/MesosOrleans.Grains.Interfaces.dll</Left>
    <Right>lib/net10.0/MesosOrleans.Grains.Interfaces.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:OrleansCodeGen.MesosOrleans.Protocol.Codec_MasterInfo.#ctor(Orleans.Serialization.Activators.IActivator{MesosOrleans.Protocol.MasterInfo})</Target>
    <Left>lib/net10.0/MesosOrleans.Grains.Interfaces.dll</Left>
    <Right>lib/net10.0/MesosOrleans.Grains.Interfaces.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
  <Suppression>
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:OrleansCodeGen.MesosOrleans.Protocol.Codec_TcpCheck.#ctor(Orleans.Serialization.Activators.IActivator{MesosOrleans.Protocol.TcpCheck})</Target>
    <Left>lib/net10.0/MesosOrleans.Grains.Interfaces.dll</Left>
    <Right>lib/net10.0/MesosOrleans.Grains.Interfaces.dll</Right>
    <IsBaselineSuppression>true</IsBaselineSuppression>
  </Suppression>
</Suppressions>
