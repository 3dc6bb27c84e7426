<!-- Tests log warnings, or the level that -Dtest.log=DEBUG names. LogFileListener redirects the appender OUT to files. -->
<configuration>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <!-- In the simulator files rot and disks are full all the time. -->
  <logger name="io.tenure.storage.wal.JournalRecovery" level="${test.log:-ERROR}"/>
  <logger name="io.tenure.storage.repair.RepairStage" level="${test.log:-ERROR}"/>
  <logger name="io.tenure.replica.members.MemberPublisher" level="${test.log:-ERROR}"/>
  <logger name="io.tenure.storage.format.ConfigurationFile" level="${test.log:-ERROR}"/>
  <logger name="io.tenure.replica.EventLog" level="${test.log:-ERROR}"/>
  <logger name="io.tenure.replica.ReplicaStorage" level="${test.log:-ERROR}"/>
  <logger name="io.tenure.replica.dump.DumpWriter" level="${test.log:-ERROR}"/>
  <logger name="io.tenure.storage.history" level="${test.log:-ERROR}"/>
  <logger name="io.tenure.replica.history" level="${test.log:-ERROR}"/>
  <root level="${test.log:-WARN}">
    <appender-ref ref="OUT"/>
  </root>
</configuration>
