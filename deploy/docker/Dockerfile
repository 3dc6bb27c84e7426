# The image of Tenure, which docs/deployment.md#docker describes. Run this in the root of the repository:
#   docker build -f deploy/docker/Dockerfile -t tenure .
# To use the jars that Maven has built on this machine instead, add --build-arg JARS=existing.
ARG JARS=source

# Docker's legacy builder also runs the one of the next two stages that is not used, so neither may fail then.
FROM maven:3.10-eclipse-temurin-25 AS jars-source
ARG JARS
WORKDIR /src
COPY pom.xml LICENSE ./
COPY .mvn/ .mvn/
COPY bench/pom.xml bench/
COPY deploy/pom.xml deploy/
COPY protocol/ protocol/
COPY client/pom.xml client/
COPY client/end-to-end/pom.xml client/end-to-end/
COPY client/testkit/pom.xml client/testkit/
COPY client/src/main/ client/src/main/
COPY node/pom.xml node/
COPY node/harness/pom.xml node/harness/
COPY node/src/main/ node/src/main/
RUN if [ "$JARS" = source ]; then \
      sed -i 's/\r$//' .mvn/*.config \
      && mvn -B -q package -DskipTests -Dmaven.javadoc.skip -pl node -am \
      && install -D -t /opt/tenure/lib LICENSE node/target/node.jar client/target/kv.jar; \
    fi

FROM eclipse-temurin:25-jre-noble AS jars-existing
COPY LICENSE node/target/node.jar* client/target/kv.jar* /opt/tenure/lib/

# The layout is that of the release archive, whatever line endings and permissions the checkout has.
FROM jars-${JARS} AS files
COPY deploy/bin/ /opt/tenure/bin/
COPY deploy/lib/ /opt/tenure/lib/
COPY deploy/jvm.options /opt/tenure/conf/
COPY deploy/licenses/ /opt/tenure/licenses/
COPY LICENSE /opt/tenure/licenses/
COPY deploy/docker/image/ /opt/tenure/docker/
WORKDIR /opt/tenure
RUN ls lib/node.jar lib/kv.jar || { echo "Build the jars first: mvn package -DskipTests" >&2; exit 1; }
RUN sed -i 's/\r$//' bin/* lib/*.sh conf/* docker/* \
 && chmod -R u=rwX,go=rX . \
 && chmod 755 bin/* docker/*.sh \
 && ln -s lib/node.jar lib/kv.jar .

FROM eclipse-temurin:25-jre-noble
# The Helm chart stores its certificates in Kubernetes with curl, which the base image does not promise to have.
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
# Group 0 may write to a new volume, because OpenShift and "docker run --user UID" put any user into that group.
RUN groupadd --system --gid 10001 tenure \
 && useradd --system --uid 10001 --gid tenure --no-create-home --shell /usr/sbin/nologin tenure \
 && install -d -o tenure -g 0 -m 770 /var/lib/tenure \
 && ln -s /opt/tenure/bin/tenure /usr/local/bin/ \
 && ln -s /opt/tenure/docker/kv.sh /usr/local/bin/kv
COPY --from=files /opt/tenure/ /opt/tenure/
# The first command trains the AOT cache, with a cluster on loopback ports.
RUN sh /opt/tenure/lib/create-class-archive.sh --aot && sh /opt/tenure/lib/create-class-archive.sh kv
USER 10001:10001
WORKDIR /var/lib/tenure
VOLUME /var/lib/tenure
EXPOSE 2379 7100 7200 7260 7270 7280
HEALTHCHECK --interval=5s --timeout=2s --start-period=30s --retries=3 CMD ["/opt/tenure/docker/health.sh"]
STOPSIGNAL SIGTERM
# The node allocates its whole heap at startup only if the container has a memory limit.
ENV TENURE_NODES_PER_HOST=auto
ENTRYPOINT ["/opt/tenure/docker/entrypoint.sh"]
CMD ["--conf", "/etc/tenure/node.yaml"]
