# Puts compose-single.yml on the network of backup-test.sh, where production and its copy reach the same emulator, bucket and webhook.
services:
  session-manager:
    image: session-manager:${IMAGE_TAG:-local}
    environment:
      SESSION_MANAGER_WHATSAPP_ENDPOINT: ${WHATSAPP_ENDPOINT:?}
      SESSION_MANAGER_WHATSAPP_ROOT_KEY: ${WHATSAPP_ROOT_KEY:?}
      SESSION_MANAGER_WEBHOOK_ALLOW_PRIVATE: "true"
  backup:
    image: session-manager-backup:${IMAGE_TAG:-local}
    environment:
      BACKUP_CHECK_SECONDS: "2"
      AWS_EC2_METADATA_DISABLED: "true"

networks:
  default:
    external: true
    name: ${PROJECT:?}
