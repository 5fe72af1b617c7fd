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
      - ROS_DISTRO
      - RMW_IMPLEMENTATION
      - ROS_DOMAIN_ID
      - ROS_LOCALHOST_ONLY
      - ROS_AUTOMATIC_DISCOVERY_RANGE
      - ROS_STATIC_PEERS
      - ROS_DISCOVERY_SERVER
      - ROS2_EASY_MODE
    volumes:
      - state:/var/lib/durabilityd
    read_only: true
    cap_drop: [ALL]
    restart: unless-stopped
    stop_grace_period: 30s

volumes:
  state:
