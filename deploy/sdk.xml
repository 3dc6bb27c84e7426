<?xml version="1.0" encoding="UTF-8"?>
<!--
  Builds target/sdk, the Maven repository in the archive. pom.xml runs this Ant file. The sources and the Javadoc are
  packed here and not in their modules, so that builds without the archive, such as the quick start, do not wait for
  them or download their plugins.
-->
<project name="sdk" default="repository">
  <property name="sdk" location="${project.build.directory}/sdk"/>
  <property name="javadoc" location="${project.build.directory}/javadoc"/>
  <property name="client" value="${sdk}/io/tenure/client/${project.version}/client-${project.version}"/>
  <property name="testkit" value="${sdk}/io/tenure/testkit/${project.version}/testkit-${project.version}"/>
  <property name="built.testkit" location="../client/testkit/target/testkit-${project.version}.jar"/>

  <!--
    Unlike Maven's jars, these do not depend on the umask. A jar stores local time, and Ant reads only this format as
    local time, so they do not depend on the time zone either.
  -->
  <presetdef name="reproducible-jar">
    <zip modificationtime="01/01/2026 12:00 PM"/>
  </presetdef>

  <target name="javadoc">
    <delete dir="${javadoc}"/>
    <javadoc destdir="${javadoc}" executable="${java.home}/bin/javadoc" classpathref="maven.test.classpath"
             windowtitle="Tenure ${project.version}" locale="en_US" encoding="UTF-8" docencoding="UTF-8"
             useexternalfile="true" failonerror="true" failonwarning="${lint.fail}">
      <arg line="-quiet -notimestamp --no-fonts -Xdoclint:all,-missing"/>
      <packageset dir="../client/src/main/java" includes="io/tenure/client/**" excludes="**/logic/**,**/driver/**"/>
      <packageset dir="../client/testkit/src/main/java"/>
    </javadoc>
  </target>

  <target name="repository" depends="javadoc">
    <delete dir="${sdk}"/>
    <copy file="../pom.xml" tofile="${sdk}/io/tenure/tenure/${project.version}/tenure-${project.version}.pom"/>

    <copy file="../client/pom.xml" tofile="${client}.pom"/>
    <copy file="../client/target/client-${project.version}.jar" tofile="${client}.jar"/>
    <reproducible-jar destfile="${client}-sources.jar">
      <zipfileset dir="../client/src/main/java" includes="io/tenure/client/**"/>
    </reproducible-jar>
    <reproducible-jar destfile="${client}-javadoc.jar">
      <zipfileset dir="${javadoc}"/>
    </reproducible-jar>

    <copy file="../client/testkit/pom.xml" tofile="${testkit}.pom"/>
    <reproducible-jar destfile="${testkit}.jar" compress="false">
      <!-- A JarInputStream finds the manifest only if it comes first. -->
      <zipfileset src="${built.testkit}" includes="META-INF/MANIFEST.MF" filemode="644" dirmode="755"/>
      <zipfileset src="${built.testkit}" excludes="META-INF/MANIFEST.MF" filemode="644" dirmode="755"/>
    </reproducible-jar>
    <reproducible-jar destfile="${testkit}-sources.jar">
      <zipfileset dir="../client/testkit/src/main/java"/>
    </reproducible-jar>
    <!-- One Javadoc covers both artifacts, so the kit's pages link to the SDK's. -->
    <copy file="${client}-javadoc.jar" tofile="${testkit}-javadoc.jar"/>

    <!-- Maven warns about each file without one. -->
    <checksum algorithm="SHA-1" fileext=".sha1">
      <fileset dir="${sdk}"/>
    </checksum>
  </target>
</project>
