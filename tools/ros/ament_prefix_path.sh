# A colcon hook: ros2 finds packages by this variable, which colcon sets only for ament packages.
# shellcheck shell=sh
_colcon_prepend_unique_value AMENT_PREFIX_PATH "$COLCON_CURRENT_PREFIX"
