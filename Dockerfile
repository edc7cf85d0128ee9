# A node of Querator, and its command line:
#   docker build -t querator . && docker run --rm -it -p 127.0.0.1:2319:2319 querator --access-mode keys

# What Maven downloads depends on these files alone, so that layer stays while the sources change.
FROM maven:3.10-eclipse-temurin-25 AS outline
COPY . /build
RUN find /build ! -type d ! -name pom.xml ! -name '*.proto' ! -path '*/.mvn/*' -delete && find /build -type d -empty -delete

FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /build
COPY --from=outline /build .
RUN mvn -B -ntp -pl node -am -Dquick -P sbom package
COPY . .
# Node and commands share one jar, and so one ahead-of-time cache: a second would add 70 MB.
RUN mvn -B -ntp -pl node -am -Dquick -P sbom package \
  && deploy/packaging/assemble /opt/querator \
  && cp node/target/querator-sbom.json /opt/querator \
  && rm /opt/querator/querator-cli.jar \
  && deploy/packaging/caches /opt/querator --commands \
  && ln -s querator-cli.aot /opt/querator/querator.aot \
  && install deploy/packaging/health /opt/querator/bin/querator-health

FROM debian:bookworm-slim
LABEL org.opencontainers.image.title=Querator org.opencontainers.image.licenses=Apache-2.0
# Any user id may run it: libnss-unknown gives it a name, which the embedded PostgreSQL asks for.
RUN useradd --uid 10001 --home-dir /var/lib/querator querator \
  && apt-get update \
  && apt-get install -y --no-install-recommends ca-certificates curl libnss-unknown openssl \
  && rm -rf /var/lib/apt/lists/* /var/cache/apt/* \
  && install -d -m 1777 -o querator -g querator /var/lib/querator
COPY --from=build /opt/querator /opt/querator
USER 10001
WORKDIR /var/lib/querator
# Where a node without --storage keeps its embedded database, and a seed its part of the table of owners.
VOLUME /var/lib/querator
ENV QUERATOR_LISTEN=:2319 QUERATOR_DATA=/var/lib/querator LANG=C.UTF-8 JAVA_HOME=/opt/querator/runtime \
  PATH=/opt/querator/bin:/opt/querator/runtime/bin:$PATH
EXPOSE 2319 2330
# A node gives up its start after 5 minutes, too.
HEALTHCHECK --interval=2s --timeout=2s --start-period=5m --retries=3 CMD ["querator-health"]
# More options for the JVM: QUERATOR_JAVA_OPTS or JAVA_TOOL_OPTIONS.
ENTRYPOINT ["querator"]
