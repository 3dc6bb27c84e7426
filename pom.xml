<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.tenure</groupId>
  <artifactId>tenure</artifactId>
  <version>0.11.0</version>
  <packaging>pom</packaging>
  <name>Tenure</name>
  <description>A geo-distributed key-value store: Raft with leader leases and logs that people can read.</description>
  <licenses>
    <license>
      <name>MIT</name>
      <url>https://opensource.org/license/mit</url>
    </license>
  </licenses>

  <modules>
    <module>protocol</module>
    <module>client</module>
    <module>node</module>
    <module>client/testkit</module>
    <!-- Before bench, whose tests run the release archive. -->
    <module>deploy</module>
    <module>bench</module>
  </modules>

  <!-- All versions of dependencies and plugins are set here. -->
  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- A fixed timestamp makes the archives reproducible. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>17</maven.compiler.release>

    <agrona.version>2.6.1</agrona.version>
    <chronicle-bytes.version>2026.4</chronicle-bytes.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <jackson.version>2.23.1</jackson.version>
    <jline.version>4.7.1</jline.version>
    <jmh.version>1.37</jmh.version>
    <jna.version>5.19.1</jna.version>
    <logback.version>1.6.10</logback.version>
    <luajava.version>4.0.2</luajava.version>
    <netty.version>4.2.22.Final</netty.version>
    <!-- This must be the version that Netty's own pom names. -->
    <netty-tcnative.version>2.0.86.Final</netty-tcnative.version>
    <picocli.version>4.7.7</picocli.version>
    <protobuf.version>4.37.1</protobuf.version>
    <slf4j.version>2.0.20</slf4j.version>
    <snakeyaml-engine.version>3.2</snakeyaml-engine.version>
    <xchart.version>4.0.3</xchart.version>

    <!-- The console's libraries. bench/console/package.json names the same versions, for their types. -->
    <htm.version>3.1.1</htm.version>
    <!-- Versions 10.26.5 to 10.28.1 have CVE-2026-22028. Move on only to a WebJar of 10.28.2 or later. -->
    <preact.version>10.26.4</preact.version>
    <uplot.version>1.6.30</uplot.version>

    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <!-- Later versions refer to annotations that they do not bring, which -Xlint reports. -->
    <byte-buddy.version>1.18.3</byte-buddy.version>
    <japicmp.version>0.27.0</japicmp.version>
    <jazzer.version>0.30.0</jazzer.version>
    <jqwik.version>1.9.3</jqwik.version>
    <junit.version>5.14.5</junit.version>

    <!-- The last Error Prone that runs on JDK 17. -->
    <errorprone.version>2.42.0</errorprone.version>
    <palantir-java-format.version>2.103.0</palantir-java-format.version>

    <build-helper-maven-plugin.version>3.6.2</build-helper-maven-plugin.version>
    <jdeb.version>1.14</jdeb.version>
    <maven-antrun-plugin.version>3.2.0</maven-antrun-plugin.version>
    <maven-assembly-plugin.version>3.8.0</maven-assembly-plugin.version>
    <maven-clean-plugin.version>3.5.0</maven-clean-plugin.version>
    <maven-compiler-plugin.version>3.16.0</maven-compiler-plugin.version>
    <maven-dependency-plugin.version>3.11.0</maven-dependency-plugin.version>
    <maven-deploy-plugin.version>3.2.0</maven-deploy-plugin.version>
    <maven-enforcer-plugin.version>3.7.0</maven-enforcer-plugin.version>
    <maven-install-plugin.version>3.2.0</maven-install-plugin.version>
    <maven-jar-plugin.version>3.5.1</maven-jar-plugin.version>
    <maven-javadoc-plugin.version>3.12.0</maven-javadoc-plugin.version>
    <maven-resources-plugin.version>3.5.0</maven-resources-plugin.version>
    <maven-shade-plugin.version>3.6.2</maven-shade-plugin.version>
    <maven-site-plugin.version>3.22.0</maven-site-plugin.version>
    <maven-source-plugin.version>3.4.0</maven-source-plugin.version>
    <!-- The last Surefire that runs on Maven 3.8. -->
    <maven-surefire-plugin.version>3.6.1</maven-surefire-plugin.version>
    <protobuf-maven-plugin.version>3.10.3</protobuf-maven-plugin.version>
    <spotless-maven-plugin.version>3.12.0</spotless-maven-plugin.version>

    <!--
      The JDK internals that Agrona (jdk.internal.misc) and Chronicle (the rest) use. One list is for manifests, and one
      for test JVMs. Keep them equal.
    -->
    <manifest.opens>java.base/jdk.internal.misc java.base/jdk.internal.util java.base/java.io java.base/java.lang java.base/java.lang.reflect java.base/java.nio java.base/java.util java.base/sun.nio.ch</manifest.opens>
    <manifest.exports>java.base/jdk.internal.misc java.base/jdk.internal.ref java.base/jdk.internal.util java.base/sun.nio.ch jdk.unsupported/sun.misc</manifest.exports>
    <test.opens>
      --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED
      --add-opens=java.base/jdk.internal.util=ALL-UNNAMED
      --add-opens=java.base/java.io=ALL-UNNAMED
      --add-opens=java.base/java.lang=ALL-UNNAMED
      --add-opens=java.base/java.lang.reflect=ALL-UNNAMED
      --add-opens=java.base/java.nio=ALL-UNNAMED
      --add-opens=java.base/java.util=ALL-UNNAMED
      --add-opens=java.base/sun.nio.ch=ALL-UNNAMED
      --add-exports=java.base/jdk.internal.misc=ALL-UNNAMED
      --add-exports=java.base/jdk.internal.ref=ALL-UNNAMED
      --add-exports=java.base/jdk.internal.util=ALL-UNNAMED
      --add-exports=java.base/sun.nio.ch=ALL-UNNAMED
      --add-exports=jdk.unsupported/sun.misc=ALL-UNNAMED
      --enable-native-access=ALL-UNNAMED
    </test.opens>
    <!-- Flags that only some JDKs know; see the profiles. -->
    <test.jdk.flags/>
    <!-- Most tests are too short to benefit from the optimizing compiler, C2. Up to four JVMs share the memory. -->
    <test.jvm>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:MaxNewSize=400m</test.jvm>
    <!-- Class loading causes no full collection, which would pause nodes. Huge pages save page faults. -->
    <test.memory>-XX:+UseParallelGC -XX:MetaspaceSize=256m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</test.memory>

    <!-- The profiles at the end of this file change these. -->
    <shade.skip>false</shade.skip>
    <maven.main.skip>false</maven.main.skip>
    <excluded.tags>full,long,measuring</excluded.tags>
    <!-- The classes named *IT that run. They need the packaged jars. -->
    <packaged.tests>GettingStartedIT</packaged.tests>
    <javadoc.phase>install</javadoc.phase>
    <lint.fail>true</lint.fail>
    <!-- Generated code is not linted. -->
    <errorprone.argument>-Xplugin:ErrorProne -XepExcludedPaths:.*/target/generated-(test-)?sources/.*</errorprone.argument>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.tenure</groupId>
        <artifactId>protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.tenure</groupId>
        <artifactId>protocol</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.tenure</groupId>
        <artifactId>client</artifactId>
        <version>${project.version}</version>
        <classifier>plain</classifier>
      </dependency>
      <dependency>
        <groupId>io.tenure</groupId>
        <artifactId>node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.tenure</groupId>
        <artifactId>node</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>

      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-all</artifactId>
        <version>${netty.version}</version>
        <!-- Tenure does not use these protocols, which include 30 MB of native code. -->
        <exclusions>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-classes-quic</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-native-quic</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-http</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-http2</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-http3</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-haproxy</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-marshalling</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-memcache</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-mqtt</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-redis</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-smtp</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-socks</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-stomp</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-codec-xml</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-handler-proxy</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-handler-ssl-ocsp</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-rxtx</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-sctp</artifactId>
          </exclusion>
          <exclusion>
            <groupId>io.netty</groupId>
            <artifactId>netty-transport-udt</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-pkitesting</artifactId>
        <version>${netty.version}</version>
      </dependency>
      <!-- Only the node uses these three libraries; the SDK and kv do not include them. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-tcnative-boringssl-static</artifactId>
        <version>${netty-tcnative.version}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-codec-http</artifactId>
        <version>${netty.version}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-codec-http2</artifactId>
        <version>${netty.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>org.agrona</groupId>
        <artifactId>agrona</artifactId>
        <version>${agrona.version}</version>
      </dependency>
      <dependency>
        <groupId>net.openhft</groupId>
        <artifactId>chronicle-bytes</artifactId>
        <version>${chronicle-bytes.version}</version>
        <!-- Chronicle Bytes works without its analytics and POSIX libraries. -->
        <exclusions>
          <exclusion>
            <groupId>net.openhft</groupId>
            <artifactId>chronicle-analytics</artifactId>
          </exclusion>
          <exclusion>
            <groupId>net.openhft</groupId>
            <artifactId>posix</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.snakeyaml</groupId>
        <artifactId>snakeyaml-engine</artifactId>
        <version>${snakeyaml-engine.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jline</groupId>
        <artifactId>jline</artifactId>
        <version>${jline.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-nop</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-core</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>party.iroiro.luajava</groupId>
        <artifactId>luajava</artifactId>
        <version>${luajava.version}</version>
        <exclusions>
          <exclusion>
            <groupId>org.jetbrains</groupId>
            <artifactId>annotations</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>party.iroiro.luajava</groupId>
        <artifactId>lua51</artifactId>
        <version>${luajava.version}</version>
      </dependency>
      <dependency>
        <groupId>party.iroiro.luajava</groupId>
        <artifactId>lua51-platform</artifactId>
        <version>${luajava.version}</version>
        <classifier>natives-desktop</classifier>
      </dependency>
      <dependency>
        <groupId>org.knowm.xchart</groupId>
        <artifactId>xchart</artifactId>
        <version>${xchart.version}</version>
        <!-- Charts are PNG files. -->
        <exclusions>
          <exclusion>
            <groupId>de.rototor.pdfbox</groupId>
            <artifactId>graphics2d</artifactId>
          </exclusion>
          <exclusion>
            <groupId>de.erichseifert.vectorgraphics2d</groupId>
            <artifactId>VectorGraphics2D</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.madgag</groupId>
            <artifactId>animated-gif-lib</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>net.java.dev.jna</groupId>
        <artifactId>jna</artifactId>
        <version>${jna.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>

      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>net.bytebuddy</groupId>
        <artifactId>byte-buddy</artifactId>
        <version>${byte-buddy.version}</version>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Every module is tested with the same tools. -->
  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${maven-dependency-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>${maven-deploy-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>${maven-install-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>${maven-site-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${maven-jar-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-source-plugin</artifactId>
          <version>${maven-source-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>${maven-javadoc-plugin.version}</version>
          <configuration>
            <doclint>all,-missing</doclint>
            <failOnWarnings>${lint.fail}</failOnWarnings>
            <quiet>true</quiet>
            <notimestamp>true</notimestamp>
            <!-- Links to other sites would make the build depend on them. -->
            <detectJavaApiLink>false</detectJavaApiLink>
            <detectLinks>false</detectLinks>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>${build-helper-maven-plugin.version}</version>
        </plugin>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>${protobuf-maven-plugin.version}</version>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${maven-compiler-plugin.version}</version>
          <configuration>
            <parameters>true</parameters>
            <compilerArgs>
              <!--
                By default, each string concatenation is linked at its first use, which can block the network thread for
                milliseconds.
              -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${maven-surefire-plugin.version}</version>
          <configuration>
            <argLine>${test.memory} ${test.jvm} ${test.opens} ${test.jdk.flags}</argLine>
            <!-- More than two clusters of processes overload two cores. -->
            <forkCount>2</forkCount>
            <excludedGroups>${excluded.tags}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <systemPropertyVariables>
              <!-- A test that would wait for ever fails instead. -->
              <junit.jupiter.execution.timeout.default>15 m</junit.jupiter.execution.timeout.default>
              <!-- As in a node's process, key stores in memory need no slow hash of their password. -->
              <keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
            </systemPropertyVariables>
          </configuration>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-shade-plugin</artifactId>
          <version>${maven-shade-plugin.version}</version>
          <configuration>
            <skip>${shade.skip}</skip>
            <createDependencyReducedPom>false</createDependencyReducedPom>
            <filters>
              <filter>
                <artifact>*:*</artifact>
                <excludes>
                  <!--
                    A shaded jar must not include the signatures, module descriptors, manifests or build files of its
                    libraries.
                  -->
                  <exclude>META-INF/*.SF</exclude>
                  <exclude>META-INF/*.DSA</exclude>
                  <exclude>META-INF/*.RSA</exclude>
                  <exclude>META-INF/MANIFEST.MF</exclude>
                  <exclude>META-INF/DEPENDENCIES</exclude>
                  <exclude>META-INF/INDEX.LIST</exclude>
                  <exclude>META-INF/maven/**</exclude>
                  <exclude>META-INF/proguard/**</exclude>
                  <exclude>module-info.class</exclude>
                  <exclude>META-INF/versions/*/module-info.class</exclude>
                </excludes>
              </filter>
              <!-- Their licenses are in deploy/licenses. Windows uses the JDK. -->
              <filter>
                <artifact>io.netty:netty-tcnative-*</artifact>
                <excludes>
                  <exclude>META-INF/license/**</exclude>
                  <exclude>META-INF/native/*.dll</exclude>
                </excludes>
              </filter>
            </filters>
            <transformers>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheLicenseResourceTransformer"/>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ApacheNoticeResourceTransformer"/>
              <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer">
                <resource>META-INF/io.netty.versions.properties</resource>
              </transformer>
              <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                <mainClass>${main.class}</mainClass>
                <manifestEntries>
                  <Implementation-Version>${project.version}</Implementation-Version>
                  <Multi-Release>true</Multi-Release>
                  <Add-Opens>${manifest.opens}</Add-Opens>
                  <Add-Exports>${manifest.exports}</Add-Exports>
                  <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                </manifestEntries>
              </transformer>
            </transformers>
          </configuration>
        </plugin>

        <!-- .ci/check-compatibility runs this plugin, and names the two jars. -->
        <plugin>
          <groupId>com.github.siom79.japicmp</groupId>
          <artifactId>japicmp-maven-plugin</artifactId>
          <version>${japicmp.version}</version>
          <configuration>
            <oldVersion>
              <file>
                <path>${sdk.released}</path>
              </file>
            </oldVersion>
            <newVersion>
              <file>
                <path>${sdk.current}</path>
              </file>
            </newVersion>
            <parameter>
              <skipPomModules>false</skipPomModules>
              <ignoreMissingOldVersion>false</ignoreMissingOldVersion>
              <excludes>
                <exclude>io.tenure.client.shaded</exclude>
                <!-- Deleted after 0.10.0; the changelog has the upgrade step. -->
                <exclude>io.tenure.client.ReadOptions#ReadOptions(io.tenure.client.ReadMode,java.time.Duration,boolean)</exclude>
                <exclude>io.tenure.client.ReadOptions#needsRevisions()</exclude>
                <exclude>io.tenure.client.ReadOptions#withoutFormatUpgrade()</exclude>
              </excludes>
              <!-- The plugin does not load what it excludes. -->
              <ignoreMissingClassesByRegularExpressions>
                <expression>io.tenure.client.shaded.*</expression>
              </ignoreMissingClassesByRegularExpressions>
              <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
              <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
            </parameter>
          </configuration>
        </plugin>

        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless-maven-plugin.version}</version>
          <configuration>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
                <!-- client/examples is not a module, because it must build outside the checkout. -->
                <include>examples/src/*/java/**/*.java</include>
              </includes>
              <removeUnusedImports/>
              <palantirJavaFormat>
                <version>${palantir-java-format.version}</version>
                <formatJavadoc>true</formatJavadoc>
              </palantirJavaFormat>
              <trimTrailingWhitespace/>
              <endWithNewline/>
            </java>
          </configuration>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>${maven-enforcer-plugin.version}</version>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>enforce</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[17,)</version>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.8,)</version>
                </requireMavenVersion>
                <requireUpperBoundDeps/>
                <requirePluginVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- -DskipTests builds Tenure for use, so it compiles no tests. -->
    <profile>
      <id>for-use</id>
      <activation>
        <property>
          <name>skipTests</name>
          <value>true</value>
        </property>
      </activation>
      <properties>
        <maven.test.skip>true</maven.test.skip>
      </properties>
    </profile>
    <!-- The linters, the Javadoc jar and all but the longest tests. With -DskipTests, it still lints the tests. -->
    <profile>
      <id>full</id>
      <properties>
        <excluded.tags>long,measuring</excluded.tags>
        <packaged.tests>*IT</packaged.tests>
        <maven.test.skip>false</maven.test.skip>
        <javadoc.phase>verify</javadoc.phase>
      </properties>
      <build>
        <plugins>
          <!-- The linters run in the compiler, which would skip the classes of an earlier build. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>${maven-antrun-plugin.version}</version>
            <executions>
              <execution>
                <id>delete-classes</id>
                <phase>initialize</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <skip>${maven.main.skip}</skip>
                  <target>
                    <mkdir dir="${project.build.directory}"/>
                    <delete dir="${project.build.directory}" includes="*classes/**/*.class,generated-sources/annotations/**"/>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>check-format</id>
                <phase>verify</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <showWarnings>true</showWarnings>
                <failOnWarning>${lint.fail}</failOnWarning>
                <compilerArgs combine.children="append">
                  <!-- The check `processing` is off, because it warns of every annotation that no processor claims. -->
                  <arg>-Xlint:all,-processing</arg>
                  <arg>-Xdoclint:all,-missing</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>${errorprone.argument}</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- For .ci/run, which has compiled all classes and checked the rules before, and runs the linters in a clone. -->
    <profile>
      <id>compiled</id>
      <properties>
        <excluded.tags>long,measuring,rules</excluded.tags>
        <maven.main.skip>true</maven.main.skip>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <skip>true</skip>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Only the tests that are too long for .ci/run. They run every night, and in deploy/check-release.sh. -->
    <profile>
      <id>long</id>
      <properties>
        <groups>long</groups>
        <excluded.tags/>
        <packaged.tests>*IT</packaged.tests>
        <!-- The explorer needs the optimizing compiler. -->
        <test.jvm/>
      </properties>
    </profile>
    <!-- Only the tests of the measuring tools, which deploy/check-release.sh runs. -->
    <profile>
      <id>measuring</id>
      <properties>
        <groups>measuring</groups>
        <excluded.tags/>
        <packaged.tests>*IT</packaged.tests>
      </properties>
    </profile>
    <!-- A test that -Dtest names runs whatever its tag is. This profile overrides those above it. -->
    <profile>
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excluded.tags/>
      </properties>
    </profile>
    <!-- The systems that bench/compare.sh runs beside Tenure; never part of the default build. -->
    <profile>
      <id>peers</id>
      <modules>
        <module>bench/peers</module>
      </modules>
    </profile>
    <!-- For the developer's loop: no format check, no shaded jars, no sources and Javadoc jars. -->
    <profile>
      <id>fast</id>
      <activation>
        <property>
          <name>fast</name>
        </property>
      </activation>
      <properties>
        <shade.skip>true</shade.skip>
        <spotless.check.skip>true</spotless.check.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <maven.source.skip>true</maven.source.skip>
        <enforcer.skip>true</enforcer.skip>
      </properties>
    </profile>
    <!-- Newer JDKs warn about sun.misc.Unsafe, which Netty and Chronicle still use. -->
    <profile>
      <id>jdk-24</id>
      <activation>
        <jdk>[24,)</jdk>
      </activation>
      <properties>
        <test.jdk.flags>--sun-misc-unsafe-memory-access=allow</test.jdk.flags>
      </properties>
    </profile>
    <!--
      Error Prone and the formatter use the internals of javac, which JDK 27 has changed, and each JDK adds warnings.
      Therefore the linters run only on the JDKs that they were tried with.
    -->
    <profile>
      <id>jdk-without-linters</id>
      <activation>
        <jdk>[26,)</jdk>
      </activation>
      <properties>
        <lint.fail>false</lint.fail>
        <errorprone.argument>-nowarn</errorprone.argument>
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
    </profile>
  </profiles>
</project>
