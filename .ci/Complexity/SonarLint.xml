<?xml version="1.0" encoding="UTF-8"?>
<AnalysisInput>
  <Rules>
    <Rule>
      <Key>S1067</Key>
      <Parameters>
        <Parameter><Key>max</Key><Value>4</Value></Parameter>
      </Parameters>
    </Rule>
    <Rule>
      <Key>S3776</Key>
      <Parameters>
        <Parameter><Key>threshold</Key><Value>15</Value></Parameter>
        <Parameter><Key>propertyThreshold</Key><Value>15</Value></Parameter>
      </Parameters>
    </Rule>
  </Rules>
</AnalysisInput>
