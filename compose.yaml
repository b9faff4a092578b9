# A trial cluster: three nodes with simulated lines. See docs/setup/containers.md.
x-settings: &settings
  NCFX_SETUP_FOUNDER: north
  NCFX_SETUP_PEERS: north,south,west
  NCFX_SETUP_SECRETFILE: /run/secrets/cluster_secret
  NCFX_SETUP_PASSWORDFILE: /run/secrets/admin_password
  NCFX_LINE1_TYPE: simulated
  NCFX_LINE1_DEVICE: exchange:exchange:7499
  NCFX_TELEPHONE_CALLOWNNUMBERS: "1" # otherwise faxes to the cluster's own numbers need no call

x-node: &node
  image: localhost/faxmesh
  stop_grace_period: 330s # calls may continue for [NODE] DRAINLIMIT
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  secrets: [cluster_secret, admin_password]
  depends_on: [exchange]

services:
  exchange:
    image: localhost/faxmesh
    command: [exchange, --listen, "0.0.0.0:7499", --allow-remote, --speed, "5"]

  north:
    <<: *node
    environment:
      <<: *settings
      NCFX_NODE_NAME: north
      NCFX_NETWORK_ADVERTISEUDP: north:7487
      NCFX_NETWORK_ADVERTISETCP: north:7488
      NCFX_WEB_ADVERTISE: localhost:7481
      NCFX_LINE1_NUMBER: "0301"
    ports: ["127.0.0.1:7481:7480"]
    volumes: ["north:/var/lib/faxmesh"]

  south:
    <<: *node
    environment:
      <<: *settings
      NCFX_NODE_NAME: south
      NCFX_NETWORK_ADVERTISEUDP: south:7487
      NCFX_NETWORK_ADVERTISETCP: south:7488
      NCFX_WEB_ADVERTISE: localhost:7482
      NCFX_LINE1_NUMBER: "0302"
    ports: ["127.0.0.1:7482:7480"]
    volumes: ["south:/var/lib/faxmesh"]

  west:
    <<: *node
    environment:
      <<: *settings
      NCFX_NODE_NAME: west
      NCFX_NETWORK_ADVERTISEUDP: west:7487
      NCFX_NETWORK_ADVERTISETCP: west:7488
      NCFX_WEB_ADVERTISE: localhost:7483
      NCFX_LINE1_NUMBER: "0303"
    ports: ["127.0.0.1:7483:7480"]
    volumes: ["west:/var/lib/faxmesh"]

volumes:
  north:
  south:
  west:

secrets:
  cluster_secret:
    file: ./secrets/cluster_secret
  admin_password:
    file: ./secrets/admin_password
