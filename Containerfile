# A faxmesh node that runs without root; see docs/setup/containers.md.
ARG BASE=docker.io/library/debian:bookworm-slim
ARG GO=docker.io/library/golang:1.27-bookworm

FROM ${BASE} AS system
# Further Debian packages, such as converters for office documents.
ARG PACKAGES=
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates fonts-crosextra-caladea fonts-crosextra-carlito fonts-dejavu-core fonts-liberation fonts-symbola fonts-wqy-microhei fonts-wqy-zenhei ${PACKAGES} \
 && rm -rf /var/lib/apt/lists/* \
 && groupadd --gid 10001 faxmesh \
 && useradd --uid 10001 --gid 10001 --home-dir /var/lib/faxmesh --shell /usr/sbin/nologin faxmesh \
 && install -d -o faxmesh -g faxmesh -m 0700 /var/lib/faxmesh

FROM ${GO} AS build
WORKDIR /src
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -ldflags='-s -w' -o /out/bin/ ./cmd/faxmesh ./cmd/faxmeshd
COPY --from=system /var/lib/dpkg/status /dpkg/status
RUN mkdir /out/doc && cp LICENSE /out/doc/ && DPKG_ADMINDIR=/dpkg packaging/notices /out/bin /out/doc

FROM system
LABEL org.opencontainers.image.title=faxmesh
COPY --from=build /out/bin/ /usr/bin/
COPY --from=build /out/doc/ /usr/share/doc/faxmesh/
USER 10001:10001
ENV NCFX_WEB_ADDRESS=0.0.0.0 FAXMESH_HOME=/tmp/faxmesh
VOLUME /var/lib/faxmesh
EXPOSE 7480 7487 7487/udp 7488
ENTRYPOINT ["faxmeshd"]
CMD ["run"]
