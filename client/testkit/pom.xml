<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.tenure</groupId>
    <artifactId>tenure</artifactId>
    <version>0.12.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>testkit</artifactId>
  <name>Tenure test kit</name>
  <description>Runs real Tenure nodes for the tests of an application.</description>

  <properties>
    <!-- The kit must work without the JVM flags that a node needs. -->
    <test.opens/>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- An application that uses the extension chooses its own version of JUnit. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <!-- The kit finds ports and controls processes with two classes of the harness, which its jar includes. -->
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>harness</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- This dependency makes Maven build node.jar first. Applications do not inherit it. -->
    <dependency>
      <groupId>io.tenure</groupId>
      <artifactId>node</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <!-- The examples are compiled here for the linters. `.ci/check-builds archive` runs their tests. -->
          <execution>
            <id>examples</id>
            <goals>
              <goal>add-test-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>../examples/src/main/java</source>
                <source>../examples/src/test/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The node is a jar inside the kit's jar, so none of its libraries is on the application's class path. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>${maven-antrun-plugin.version}</version>
        <executions>
          <execution>
            <id>embed-node</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${shade.skip}</skip>
              <target>
                <property name="node" location="${project.build.outputDirectory}/io/tenure/testkit/node.jar"/>
                <delete file="${node}"/>
                <!-- The kit has no TLS, so it leaves out BoringSSL, which is a fifth of the node. -->
                <!-- deploy/sdk.xml explains the format of the time. -->
                <zip destfile="${node}" modificationtime="01/01/2026 12:00 PM">
                  <zipfileset src="../../node/target/node.jar" excludes="META-INF/native/*tcnative*" filemode="644" dirmode="755"/>
                </zip>
                <copy todir="${project.build.outputDirectory}" overwrite="true">
                  <fileset dir="../../node/harness/target/classes" includes="**/FreePorts*.class,**/NodeProcess*.class"/>
                </copy>
                <copy todir="${project.build.outputDirectory}/META-INF/licenses">
                  <fileset file="../../LICENSE"/>
                  <fileset dir="../../deploy/licenses"/>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <!-- Nearly all of it is node.jar, which is compressed already. -->
            <compress>false</compress>
            <manifestEntries>
              <Automatic-Module-Name>io.tenure.testkit</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <excludes>
            <exclude>io/tenure/examples/**</exclude>
          </excludes>
        </configuration>
        <executions>
          <!-- Tests that start nodes need node.jar, which the phase `package` makes. -->
          <execution>
            <id>packaged</id>
            <phase>integration-test</phase>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <skip>${shade.skip}</skip>
              <includes>
                <include>**/OneNodeIT.java</include>
                <include>**/${packaged.tests}.java</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <executions>
          <execution>
            <id>attach-sources</id>
            <phase>verify</phase>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
