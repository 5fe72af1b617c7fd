# What makes an installation a ROS 2 package: the ament index entry, programs for `ros2 run`, and the launch file.
# ROS 2 fixes these paths. The Debian packages leave the component out.
set(ros_files ${PROJECT_BINARY_DIR}/install/ros)
file(RELATIVE_PATH durabilityd_ros_sbin ${CMAKE_INSTALL_PREFIX}/lib/durabilityd ${CMAKE_INSTALL_FULL_SBINDIR})
file(RELATIVE_PATH durabilityd_ros_bin ${CMAKE_INSTALL_PREFIX}/lib/durabilityd ${CMAKE_INSTALL_FULL_BINDIR})
configure_file(tools/ros/durabilityd.in ${ros_files}/durabilityd @ONLY)
file(CREATE_LINK ${durabilityd_ros_bin}/durabilityctl ${ros_files}/durabilityctl SYMBOLIC)
file(TOUCH ${ros_files}/marker)

install(PROGRAMS ${ros_files}/durabilityd ${ros_files}/durabilityctl DESTINATION lib/durabilityd COMPONENT ros)
install(FILES ${ros_files}/marker DESTINATION share/ament_index/resource_index/packages RENAME durabilityd COMPONENT ros)
install(FILES package.xml DESTINATION share/durabilityd COMPONENT ros)
install(FILES tools/ros/durabilityd.launch.py DESTINATION share/durabilityd/launch COMPONENT ros)
install(FILES tools/ros/ament_prefix_path.dsv tools/ros/ament_prefix_path.sh DESTINATION share/durabilityd/hook COMPONENT ros)
