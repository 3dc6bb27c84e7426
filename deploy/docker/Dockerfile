# One node of Tenure. Built from the root of the repository, once the jars are there (mvn package -DskipTests):
#   docker build -f deploy/docker/Dockerfile -t tenure .
FROM eclipse-temurin:17-jre
RUN groupadd --system --gid 10001 tenure \
 && useradd --system --uid 10001 --gid tenure --no-create-home --shell /usr/sbin/nologin tenure \
 && install -d -o tenure -g tenure -m 750 /var/lib/tenure \
 && printf '#!/bin/sh\nexec java -XX:TieredStopAtLevel=1 -Xmx64m -jar /opt/tenure/kv.jar "$@"\n' > /usr/local/bin/kv \
 && chmod 755 /usr/local/bin/kv
COPY node/target/node.jar client/target/kv.jar /opt/tenure/
USER 10001:10001
WORKDIR /var/lib/tenure
VOLUME /var/lib/tenure
EXPOSE 7100 7200 7280
# /livez, by bash alone; where the settings have no HTTP port 7280, a connection to that of clients. Nodes without a leader are healthy, too.
# Docker only reports the result; it does not restart an unhealthy container.
HEALTHCHECK --interval=5s --timeout=2s --start-period=30s --retries=3 CMD ["bash", "-c", "if exec 3<> /dev/tcp/127.0.0.1/7280; then printf 'GET /livez HTTP/1.0\\r\\n\\r\\n' >&3 && read -r _ code _ <&3 && [ \"$code\" = 200 ]; else exec 3<> /dev/tcp/127.0.0.1/7200; fi"]
STOPSIGNAL SIGTERM
# Of the container's memory, or the host's if it has no limit: a heap of one size, touched beforehand, in huge pages. More containers
# share these 40 %, and begin with less, as compose.yaml does it.
ENV TENURE_JVM="-XX:InitialRAMPercentage=40 -XX:MaxRAMPercentage=40 -XX:+AlwaysPreTouch -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:+AlwaysActAsServerClassMachine -XX:+ExitOnOutOfMemoryError -XX:G1HeapRegionSize=2m -XX:MaxNewSize=32m -XX:MaxTenuringThreshold=1 -XX:MaxGCPauseMillis=10 -XX:InlineSmallCode=1000 -XX:FreqInlineSize=120 -XX:MetaspaceSize=64m"
ENTRYPOINT ["sh", "-c", "exec java $TENURE_JVM -jar /opt/tenure/node.jar \"$@\"", "node"]
CMD ["--conf", "/etc/tenure/node.yaml"]
