<!-- The log before the settings are known, and in tests. io.querator.node.log.Logging adapts it afterwards. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder class="io.querator.node.log.LineEncoder"/>
  </appender>
  <logger name="io.querator" level="INFO"/>
  <!-- Never what it calls the wire: items, and signatures of nodes. -->
  <logger name="org.apache.hc" level="WARN"/>
  <!-- It advises a shorter maxLifetime for each connection that a restart of the database has ended. -->
  <logger name="com.zaxxer.hikari.pool.PoolBase" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="out"/>
  </root>
</configuration>
