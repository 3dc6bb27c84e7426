# An image for one Tenure node. Build the jars first (mvn package -DskipTests), and then run this in the root of the
# repository:
#   docker build -f deploy/docker/Dockerfile -t tenure .
FROM eclipse-temurin:17-jre-noble
# The Helm chart stores its certificates in Kubernetes with curl, which the base image does not promise to have.
RUN apt-get update && apt-get install -y --no-install-recommends curl && rm -rf /var/lib/apt/lists/*
RUN groupadd --system --gid 10001 tenure \
 && useradd --system --uid 10001 --gid tenure --no-create-home --shell /usr/sbin/nologin tenure \
 && install -d -o tenure -g tenure -m 750 /var/lib/tenure \
 && ln -s /opt/tenure/bin/tenure /opt/tenure/bin/kv /usr/local/bin/ \
 && install -d /opt/tenure \
 && ln -s lib/node.jar lib/kv.jar /opt/tenure/
# The layout is that of the release archive.
COPY deploy/bin/ /opt/tenure/bin/
COPY deploy/lib/ node/target/node.jar client/target/kv.jar /opt/tenure/lib/
COPY deploy/jvm.options /opt/tenure/conf/
RUN sh /opt/tenure/lib/create-class-archive.sh
USER 10001:10001
WORKDIR /var/lib/tenure
VOLUME /var/lib/tenure
EXPOSE 7100 7200 7280
# The check requests /livez with bash alone. Without HTTP on port 7280, it connects to the client port. A node needs no
# leader to pass. Docker only reports the result; it does not restart an unhealthy container.
HEALTHCHECK --interval=5s --timeout=2s --start-period=30s --retries=3 CMD ["bash", "-c", "if exec 3<> /dev/tcp/127.0.0.1/7280; then printf 'GET /livez HTTP/1.0\\r\\n\\r\\n' >&3 && read -r _ code _ <&3 && [ \"$code\" = 200 ]; else exec 3<> /dev/tcp/127.0.0.1/7200; fi"]
STOPSIGNAL SIGTERM
# The heap is a share of the container's memory limit, or of the host's memory if there is no limit. Containers that
# share a host without limits need their number here, as in compose.yaml. TENURE_JAVA_OPTS adds JVM options, and
# TENURE_JVM replaces them.
ENV TENURE_NODES_PER_HOST=1
ENTRYPOINT ["/opt/tenure/bin/tenure"]
CMD ["--conf", "/etc/tenure/node.yaml"]
