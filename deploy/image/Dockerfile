# The server as an image; docs/start/install/image.md. From the root of the source:
#     docker build -f deploy/image/Dockerfile -t phantomdb .
# With --build-context packages=dist it takes the deb that tools/package made, and compiles nothing.
ARG BASE=debian:12-slim

FROM ${BASE} AS build
COPY . /source
RUN /source/tools/package /dist

FROM scratch AS packages
COPY --from=build /dist/ /

FROM ${BASE}
# The user comes first, to have a number that volumes can be given to.
# The Helm chart's jobs need psql and pg_dumpall for backups, curl and jq for upgrades. Buckets and OAuth need the rest.
RUN --mount=type=bind,from=packages,target=/packages \
    groupadd --system --gid 999 phantomdb \
    && useradd --system --uid 999 --gid 999 --home-dir /var/lib/phantomdb --shell /usr/sbin/nologin phantomdb \
    && install -d -o 999 -g 999 -m 700 /var/lib/phantomdb \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends /packages/phantomdb_*.deb postgresql-client curl jq \
        ca-certificates libjose0 \
    && apt-get clean \
    && rm -rf /var/lib/apt/lists/*

# The label covers PhantomDB's programs. The Debian packages around them have their licences in /usr/share/doc/*/copyright.
LABEL org.opencontainers.image.title="PhantomDB" \
    org.opencontainers.image.licenses="Apache-2.0 AND BSD-2-Clause AND BSD-3-Clause AND BSL-1.0 AND MIT AND NCSA AND PostgreSQL"
ENV LANG=C.UTF-8 PGHOST=127.0.0.1 PGUSER=postgres
USER 999:999
VOLUME /var/lib/phantomdb
EXPOSE 5432
HEALTHCHECK --interval=10s --timeout=6s --start-period=60s CMD ["phantomd", "--ping"]
# Further arguments are further options. scram: a forwarded port can make any client look local.
ENTRYPOINT ["phantomd", "--data", "/var/lib/phantomdb/data", "--auth", "scram", "--set", "listen_addresses=*"]
CMD []
