<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tenure</groupId>
    <artifactId>tenure</artifactId>
    <version>0.12.0</version>
  </parent>

  <artifactId>deploy</artifactId>
  <name>Tenure release archive</name>
  <description>Builds target/tenure-VERSION.tar.gz and its checksum, and with -Ppackages the Debian packages.</description>

  <properties>
    <!-- This module has no jar. -->
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <!-- These dependencies also make Maven build node.jar and kv.jar first. -->
  <dependencies>
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>bench</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>bench</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>node</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <!-- This makes Maven build the test kit first, and adds nothing to the class path. -->
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>testkit</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <finalName>tenure-${project.version}</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <properties>
            <!-- Tests run in parallel only if their class opts in. -->
            <configurationParameters>
              junit.jupiter.execution.parallel.enabled = true
            </configurationParameters>
          </properties>
        </configuration>
        <executions>
          <!-- Tests that start nodes as processes need their jar, which the phase `package` makes. -->
          <execution>
            <id>processes</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <skip>${shade.skip}</skip>
              <includes>
                <include>**/${packaged.tests}.java</include>
              </includes>
              <excludes>
                <exclude>**/release/*</exclude>
              </excludes>
              <!-- The longest tests deploy over ssh. If one of them came last, it would run alone. -->
              <runOrder>alphabetical</runOrder>
            </configuration>
          </execution>
          <!--
            These tests run commands as users type them, with the default timeouts, so no cluster under load runs beside
            them.
          -->
          <execution>
            <id>release</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <skip>${shade.skip}</skip>
              <includes>
                <include>**/release/${packaged.tests}.java</include>
              </includes>
              <forkCount>1</forkCount>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <version>${maven-assembly-plugin.version}</version>
        <executions>
          <execution>
            <id>archive</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <skipAssembly>${shade.skip}</skipAssembly>
              <descriptors>
                <descriptor>archive.xml</descriptor>
              </descriptors>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
              <!-- The archive must not depend on who builds it, or with which umask. -->
              <overrideUid>0</overrideUid>
              <overrideGid>0</overrideGid>
              <overrideUserName>root</overrideUserName>
              <overrideGroupName>root</overrideGroupName>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${maven-antrun-plugin.version}</version>
        <executions>
          <execution>
            <id>directories</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${shade.skip}</skip>
              <target>
                <delete dir="${project.build.directory}/directories"/>
                <mkdir dir="${project.build.directory}/directories/client/examples/go"/>
                <mkdir dir="${project.build.directory}/directories/client/examples/javascript"/>
                <mkdir dir="${project.build.directory}/directories/client/examples/python"/>
                <mkdir dir="${project.build.directory}/directories/conf"/>
                <ant antfile="sdk.xml" inheritRefs="true"/>

                <!-- The archive has its own first page. It is a .txt file here, where its links lead nowhere. -->
                <property name="pages" location="${project.build.directory}/pages"/>
                <delete dir="${pages}"/>
                <copy file="archive-readme.txt" tofile="${pages}/README.md"/>
                <copy todir="${pages}">
                  <fileset dir=".." includes="docs/**,ARCHITECTURE.md,CHANGELOG.md,CONTRIBUTING.md,SECURITY.md"/>
                </copy>
                <fileset id="markdown" dir="${pages}" includes="**/*.md"/>
                <!-- These files have other paths in the archive. -->
                <replaceregexp match="(\]\([./]*)deploy/(systemd|monitoring)/" replace="\1\2/" flags="g" encoding="UTF-8">
                  <fileset refid="markdown"/>
                </replaceregexp>
                <replaceregexp match="(\]\([./]*)deploy/jvm.options" replace="\1conf/jvm.options" flags="g" encoding="UTF-8">
                  <fileset refid="markdown"/>
                </replaceregexp>
                <!-- A link to a file that the archive lacks becomes its path. ArchiveIT checks the other links. -->
                <replaceregexp flags="g" encoding="UTF-8">
                  <regexp pattern="!?\[([^\[\]]*)\]\([./]*((?:bench|deploy|node|protocol|client(?!/examples))/[^)]*)\)"/>
                  <substitution expression="\1 (`\2` in the source repository)"/>
                  <fileset refid="markdown"/>
                </replaceregexp>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>checksum</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${shade.skip}</skip>
              <target>
                <!-- The pattern is the format that sha256sum -c reads. -->
                <checksum file="${project.build.directory}/${project.build.finalName}.tar.gz" algorithm="SHA-256"
                          fileext=".sha256" pattern="{0}  {1}" forceOverwrite="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The Debian packages, made from the archive. They have a profile, so that other builds do not wait for them. -->
    <profile>
      <id>packages</id>
      <properties>
        <debian.archive>${project.build.directory}/${project.build.finalName}.tar.gz</debian.archive>
        <debian.work>${project.build.directory}/debian</debian.work>
        <debian.java>openjdk-25-jre-headless | java-runtime-headless (>= 25) | temurin-25-jre | temurin-25-jdk</debian.java>
        <!-- The environment variables DEBFULLNAME and DEBEMAIL replace this. -->
        <debian.maintainer>The Tenure authors &lt;nobody@tenure.invalid></debian.maintainer>
        <debian.client.files>*/bin/kv,*/lib/kv.jar,*/lib/launcher.sh,*/lib/jvm-options.sh,*/lib/class-archive.sh,*/conf/jvm.options,*/systemd/tenure-export*,*/completion/**,*/licenses/**,*/LICENSE,*/docs/**,*/*.md,*/client/**</debian.client.files>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <version>${maven-antrun-plugin.version}</version>
            <executions>
              <execution>
                <id>debian-control</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <fail if="${shade.skip}" message="-Ppackages needs the archive, so leave out -Dfast."/>
                    <delete dir="${debian.work}"/>
                    <copy todir="${debian.work}">
                      <fileset dir="debian" includes="tenure*/*"/>
                    </copy>
                    <copy file="debian/preinst" todir="${debian.work}/tenure"/>
                    <copy file="debian/preinst" todir="${debian.work}/tenure-client"/>
                    <concat destfile="${debian.work}/copyright">
                      <file file="../LICENSE"/>
                      <footer>&#10;The licenses of the bundled libraries are in /opt/tenure/licenses.&#10;</footer>
                    </concat>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.vafer</groupId>
            <artifactId>jdeb</artifactId>
            <version>${jdeb.version}</version>
            <configuration>
              <attach>false</attach>
            </configuration>
            <executions>
              <execution>
                <id>tenure-client</id>
                <phase>package</phase>
                <goals>
                  <goal>jdeb</goal>
                </goals>
                <configuration>
                  <deb>${project.build.directory}/tenure-client_[[version]]_all.deb</deb>
                  <controlDir>${debian.work}/tenure-client</controlDir>
                  <dataSet>
                    <data>
                      <type>archive</type>
                      <src>${debian.archive}</src>
                      <includes>${debian.client.files}</includes>
                      <mapper><type>perm</type><strip>1</strip><prefix>/opt/tenure</prefix></mapper>
                    </data>
                    <data>
                      <type>archive</type>
                      <src>${debian.archive}</src>
                      <includes>*/systemd/tenure-export*</includes>
                      <mapper><type>perm</type><strip>2</strip><prefix>/usr/lib/systemd/system</prefix></mapper>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/bin/kv</linkName>
                      <linkTarget>/opt/tenure/bin/kv</linkTarget>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/share/doc/tenure-client/manual</linkName>
                      <linkTarget>/opt/tenure/docs</linkTarget>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/share/bash-completion/completions/kv</linkName>
                      <linkTarget>/opt/tenure/completion/tenure.bash</linkTarget>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${debian.work}/copyright</src>
                      <dst>/usr/share/doc/tenure-client/copyright</dst>
                    </data>
                    <data>
                      <type>file</type>
                      <src>debian/lintian-overrides</src>
                      <dst>/usr/share/lintian/overrides/tenure-client</dst>
                    </data>
                  </dataSet>
                </configuration>
              </execution>
              <execution>
                <id>tenure</id>
                <phase>package</phase>
                <goals>
                  <goal>jdeb</goal>
                </goals>
                <configuration>
                  <deb>${project.build.directory}/tenure_[[version]]_all.deb</deb>
                  <controlDir>${debian.work}/tenure</controlDir>
                  <dataSet>
                    <data>
                      <type>archive</type>
                      <src>${debian.archive}</src>
                      <excludes>${debian.client.files},*/lib/node.jar,*/sdk/**</excludes>
                      <mapper><type>perm</type><strip>1</strip><prefix>/opt/tenure</prefix></mapper>
                    </data>
                    <!-- debian/tenure/postinst explains why this jar has another path. -->
                    <data>
                      <type>archive</type>
                      <src>${debian.archive}</src>
                      <includes>*/lib/node.jar</includes>
                      <mapper><type>perm</type><strip>2</strip><prefix>/opt/tenure/lib/packaged</prefix></mapper>
                    </data>
                    <data>
                      <type>archive</type>
                      <src>${debian.archive}</src>
                      <includes>*/systemd/tenure*</includes>
                      <excludes>*/systemd/tenure-export*</excludes>
                      <mapper><type>perm</type><strip>2</strip><prefix>/usr/lib/systemd/system</prefix></mapper>
                    </data>
                    <data>
                      <type>file</type>
                      <src>debian/needrestart.conf</src>
                      <dst>/etc/needrestart/conf.d/tenure.conf</dst>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/bin/tenure</linkName>
                      <linkTarget>/opt/tenure/bin/tenure</linkTarget>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/share/bash-completion/completions/tenure</linkName>
                      <linkTarget>/opt/tenure/completion/tenure.bash</linkTarget>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${debian.work}/copyright</src>
                      <dst>/usr/share/doc/tenure/copyright</dst>
                    </data>
                    <data>
                      <type>file</type>
                      <src>debian/lintian-overrides</src>
                      <dst>/usr/share/lintian/overrides/tenure</dst>
                    </data>
                  </dataSet>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
