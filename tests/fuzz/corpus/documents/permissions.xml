<dds><permissions>
  <grant name="a">
    <subject_name>CN=/talker, O="A, B"+OU=c\2C\+d</subject_name>
    <validity><not_before>2020-01-01T00:00:00.5Z</not_before><not_after>9999-01-01T00:00:00+02:00</not_after></validity>
    <deny_rule>
      <domains><id_range><max>3</max></id_range></domains>
      <subscribe><topics><topic>rt/*</topic></topics><partitions><partition>c*</partition><partition>x</partition></partitions></subscribe>
      <publish><topics><topic>a&amp;b</topic></topics><data_tags><tag><name>n</name><value>v</value></tag></data_tags></publish>
    </deny_rule>
    <allow_rule>
      <domains><id>0</id></domains>
      <subscribe><topics><topic>rt/m?p</topic></topics><partitions><partition>*</partition></partitions></subscribe>
      <relay><topics><topic>*</topic></topics></relay>
    </allow_rule>
    <default>DENY</default>
  </grant>
  <grant name="b">
    <subject_name>/CN=/talker</subject_name>
    <validity><not_before>2020-01-01T00:00:00</not_before><not_after>2030-01-01T24:00:00</not_after></validity>
    <deny_rule><domains><id>1</id></domains></deny_rule>
    <default>ALLOW</default>
  </grant>
</permissions></dds>
