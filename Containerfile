# The container image: the Debian package on a minimal Debian 13. `make image` builds it; see docs/guide/container.md.
ARG BASE=docker.io/library/debian:trixie-slim

FROM ${BASE} AS build
WORKDIR /src
COPY scripts/install/install-dependencies.sh scripts/install/debian-release.sh scripts/install/
RUN scripts/install/install-dependencies.sh build cluster deb
COPY . .
RUN --mount=type=cache,target=/root/.cache/ccache make deb && mv build/deb /deb && rm -r build

FROM ${BASE}
LABEL org.opencontainers.image.title="Posthorn" \
      org.opencontainers.image.description="Mail server with SMTP, IMAP, POP3, spam filter and replication" \
      org.opencontainers.image.licenses="Apache-2.0"
# The user's number is fixed, so that a volume stays readable for every later image. A new volume at /backup gets that folder's owner.
RUN --mount=type=bind,from=build,source=/deb,target=/mnt \
    groupadd --gid 10025 posthorn && \
    useradd --uid 10025 --gid 10025 --home-dir /var/lib/posthorn --shell /usr/sbin/nologin posthorn && \
    apt-get -qq update && \
    DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends /mnt/posthorn_*.deb pst-utils rclone tini >/dev/null && \
    install -d -o posthorn -g posthorn -m 0700 /backup && \
    apt-get clean && rm -r /var/lib/apt/lists/*
COPY --chmod=644 packaging/container/posthorn.toml /etc/posthorn/posthorn.toml

USER 10025:10025
VOLUME /var/lib/posthorn
# SMTP, submission with TLS and with STARTTLS, IMAP with TLS, ManageSieve, and HTTP and HTTPS for ACME and autoconfig.
EXPOSE 2525 2465 2587 2993 4190 2880 2443
# A start that has to rebuild the index of a large volume takes minutes.
HEALTHCHECK --interval=15s --timeout=10s --start-period=10m CMD ["posthorn", "status"]
# As process 1 the node would ignore SIGTERM while it starts.
ENTRYPOINT ["tini", "--", "posthorn"]
CMD ["serve"]
