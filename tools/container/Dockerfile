# From the repository root:  docker build -f tools/container/Dockerfile -t durabilityd .
FROM debian:bookworm-slim AS build
COPY . /src
RUN /src/tools/package

FROM debian:bookworm-slim
COPY --from=build /src/build/package/durabilityd_*.deb /tmp/
# The user's id is fixed, because a volume outlives the image.
# The file "container" tells the programs to give advice for this image.
RUN groupadd --system --gid 740 durabilityd \
 && useradd --system --uid 740 --gid 740 --home-dir /var/lib/durabilityd --shell /usr/sbin/nologin durabilityd \
 && apt-get update \
 && apt-get install -y --no-install-recommends systemd-standalone-sysusers /tmp/durabilityd_*.deb \
 && rm -rf /tmp/*.deb /var/lib/apt/lists/* \
 && cp -r /etc/durabilityd/conf.d /usr/share/durabilityd/ \
 && touch /usr/share/durabilityd/container \
 && install -d -o durabilityd -g durabilityd /var/lib/durabilityd /etc/durabilityd/conf.d
USER 740:740
WORKDIR /tmp
VOLUME /var/lib/durabilityd
HEALTHCHECK --interval=10s --start-period=90s CMD ["durabilityctl", "status", "--check"]
# Rules come from `durabilityctl keep` at run time, then from a derived image or a mount, then from the package.
ENTRYPOINT ["durabilityd", "--ros-env", "--rules-dir=/var/lib/durabilityd/conf.d", \
            "--rules-dir=/etc/durabilityd/conf.d", "--rules-dir=/usr/share/durabilityd/conf.d"]
