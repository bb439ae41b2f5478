# Gives the images of compose-single.yml names of their own, because server-test.sh rebuilds them.
services:
  session-manager:
    image: ${PROJECT:?}:node
  caddy:
    image: ${PROJECT:?}:caddy
  backup:
    image: ${PROJECT:?}:backup
