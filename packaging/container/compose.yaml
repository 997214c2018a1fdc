# One Posthorn node. Replace example.org, write the first account's password into first-password.txt, and run:
#   docker compose up -d
# See docs/guide/container.md.
name: posthorn

services:
  posthorn:
    image: posthorn
    pull_policy: never
    restart: unless-stopped
    stop_grace_period: 1m
    read_only: true
    cap_drop: [ALL]
    ports: ["25:2525", "465:2465", "587:2587", "993:2993", "4190:4190", "80:2880", "443:2443"]
    volumes: ["data:/var/lib/posthorn"]
    secrets: [first_password]
    environment:
      POSTHORN_HOSTNAME: mx.example.org
      POSTHORN_MAIL__DOMAINS: example.org
      POSTHORN_FIRST_ACCOUNT__ADDRESS: alice@example.org
      POSTHORN_FIRST_ACCOUNT__PASSWORD_FILE: /run/secrets/first_password
      # The first start allocates all of it.
      POSTHORN_VOLUME__SIZE: 4GiB
      # For a certificate from Let's Encrypt, if you accept its terms:
      # POSTHORN_ACME__DIRECTORY: https://acme-v02.api.letsencrypt.org/directory
      # POSTHORN_ACME__AGREE_TO_TERMS: "true"

volumes:
  data:

secrets:
  first_password:
    file: first-password.txt
