<configuration>
  <conversionRule conversionWord="traceTime" class="io.ringmq.simulation.cluster.TraceTimeConverter"/>
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%traceTime%-5level %logger{0} %msg%n%ex{6}</pattern></encoder>
  </appender>
  <root level="${ringmq.log:-ERROR}"><appender-ref ref="console"/></root>
</configuration>
