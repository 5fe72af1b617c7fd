<!DOCTYPE dds [<!ENTITY a "b">]><dds>&a;</dds>
