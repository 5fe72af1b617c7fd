# Add your nodes as further services, each with:
#   depends_on: {durabilityd: {condition: service_healthy}}
services:
  durabilityd:
    image: durabilityd
    build:
      context: ../..
      dockerfile: tools/container/Dockerfile
    # On compose's default bridge, every node would count as another host and get no crash cover.
    network_mode: host
    # Topics in memory are under the host's /dev/shm, and so survive a restart of the container.
    ipc: host
    # These variables are passed on from your shell, if they are set.
    environment:
      ROS_DISTRO:
      RMW_IMPLEMENTATION:
      ROS_DOMAIN_ID:
      ROS_LOCALHOST_ONLY:
      ROS_AUTOMATIC_DISCOVERY_RANGE:
      ROS_STATIC_PEERS:
      ROS_DISCOVERY_SERVER:
      ROS2_EASY_MODE:
      ROS_SECURITY_ENABLE:
      ROS_SECURITY_KEYSTORE:
      CYCLONEDDS_URI:
      SKIP_DEFAULT_XML_FILE:
      FASTDDS_BUILTIN_TRANSPORTS:
      FASTDDS_ENVIRONMENT_FILE: ${FASTDDS_ENVIRONMENT_FILE:+/run/ros/fastdds.json}
      FASTDDS_DEFAULT_PROFILES_FILE: ${FASTDDS_DEFAULT_PROFILES_FILE:+/run/ros/fastdds.xml}
      FASTRTPS_DEFAULT_PROFILES_FILE: ${FASTRTPS_DEFAULT_PROFILES_FILE:+/run/ros/fastrtps.xml}
    volumes:
      - type: volume
        source: state
        target: /var/lib/durabilityd
      # The files that the variables name. A mount cannot be optional, so an unset variable mounts /dev/null.
      - type: bind
        source: ${FASTDDS_DEFAULT_PROFILES_FILE:-/dev/null}
        target: /run/ros/fastdds.xml
        read_only: true
      - type: bind
        source: ${FASTRTPS_DEFAULT_PROFILES_FILE:-/dev/null}
        target: /run/ros/fastrtps.xml
        read_only: true
      - type: bind
        source: ${FASTDDS_ENVIRONMENT_FILE:-/dev/null}
        target: /run/ros/fastdds.json
        read_only: true
      # Compose cannot take a path out of CYCLONEDDS_URI, so CYCLONEDDS_FILES names its file or their folder.
      - type: bind
        source: ${CYCLONEDDS_FILES:-/dev/null}
        target: ${CYCLONEDDS_FILES:-/run/ros/cyclonedds}
        read_only: true
      # Of the keystore, only the daemon's own enclave and the public files that it links to.
      - type: bind
        source: ${ROS_SECURITY_KEYSTORE:-/dev/null}${ROS_SECURITY_KEYSTORE:+/enclaves/durabilityd}
        target: ${ROS_SECURITY_KEYSTORE:-/run/ros}/enclaves/durabilityd
        read_only: true
      - type: bind
        source: ${ROS_SECURITY_KEYSTORE:-/dev/null}${ROS_SECURITY_KEYSTORE:+/enclaves/governance.p7s}
        target: ${ROS_SECURITY_KEYSTORE:-/run/ros}/enclaves/governance.p7s
        read_only: true
      - type: bind
        source: ${ROS_SECURITY_KEYSTORE:-/dev/null}${ROS_SECURITY_KEYSTORE:+/public}
        target: ${ROS_SECURITY_KEYSTORE:-/run/ros}/public
        read_only: true
    # For the files of durabilityctl export.
    tmpfs: [/tmp]
    read_only: true
    cap_drop: [ALL]
    restart: unless-stopped
    stop_grace_period: 30s

volumes:
  state:
