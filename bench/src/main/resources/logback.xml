<!-- The output of a benchmark is its report, so the SDK and nodes inside this process log only warnings. -Dtest.log names another level. -->
<configuration>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Each of thousands of clients would report every fault. -->
  <logger name="io.tenure.client.TenureClient" level="${test.log:-ERROR}"/>
  <root level="${test.log:-WARN}">
    <appender-ref ref="OUT"/>
  </root>
</configuration>
