# Adds the emulator to compose-single.yml, for single-test.sh.
services:
  session-manager:
    environment:
      SESSION_MANAGER_WHATSAPP_ENDPOINT: ${WHATSAPP_ENDPOINT:?}
      SESSION_MANAGER_WHATSAPP_ROOT_KEY: ${WHATSAPP_ROOT_KEY:?}
  emulator:
    image: session-manager-emulator:local
    command: [--listen, "0.0.0.0:4000", --root-seed, "${WHATSAPP_ROOT_SEED:?}"]
    ports: ["127.0.0.1:0:4000"]
