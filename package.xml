<?xml version="1.0"?>
<package format="3">
  <name>durabilityd</name>
  <version>2.0.0</version>
  <description>A durability service for DDS and ROS 2: maps and other latched descriptions survive the crash of their node.</description>
  <!-- The format requires an address. This one is reserved and reaches nobody. -->
  <maintainer email="maintainers@durabilityd.invalid">durabilityd maintainers</maintainer>
  <license>Apache-2.0</license>

  <buildtool_depend>cmake</buildtool_depend>
  <buildtool_depend>pkg-config</buildtool_depend>

  <build_depend>cyclonedds</build_depend>
  <build_depend>libboost-dev</build_depend>
  <build_depend>nlohmann-json-dev</build_depend>
  <depend>fmt</depend>
  <depend>libboost-program-options-dev</depend>
  <depend>libexpat1-dev</depend>
  <depend>libexpected-dev</depend>
  <depend>liblz4-dev</depend>
  <depend>libpng-dev</depend>
  <depend>libsqlite3-dev</depend>
  <depend>libssl-dev</depend>
  <depend>libsystemd-dev</depend>
  <depend>libzstd-dev</depend>
  <depend>spdlog</depend>
  <depend>yaml-cpp</depend>
  <!-- rosdep has no keys for libmd-dev and libdeflate-dev. These two packages depend on them. -->
  <depend>libbsd-dev</depend>
  <depend>libtiff-dev</depend>

  <exec_depend>launch</exec_depend>

  <export>
    <build_type>cmake</build_type>
  </export>
</package>
