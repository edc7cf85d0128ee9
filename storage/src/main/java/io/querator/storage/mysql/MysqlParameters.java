package io.querator.storage.mysql;

import io.querator.storage.url.ParameterTable;
import io.querator.storage.url.Tls;
import java.util.Set;

/// Defines how the URL parameters of Connector/J, MariaDB's driver and the command-line clients are
/// handled.
final class MysqlParameters {
  private static final String CLIENT_CERTIFICATE =
      "a client's certificate and key are given by keyStore and keyStorePassword, the server's"
          + " authority by sslrootcert";

  static final ParameterTable TABLE =
      new ParameterTable(new Tls.Habits(Tls.Mode.REQUIRE, Tls.Mode.DISABLE, Tls.Mode.VERIFY_CA))
          .passedOver(
              """
              characterEncoding characterSetResults useUnicode collation connectionCollation
              customCharsetMapping passwordCharacterEncoding
              serverTimezone connectionTimeZone forceConnectionTimeZoneToSession preserveInstants
              useTimezone useLegacyDatetimeCode useJDBCCompliantTimezoneShift
              cacheDefaultTimezone cacheDefaultTimeZone zeroDateTimeBehavior sendFractionalSeconds
              noDatetimeStringSync yearIsDateType tinyInt1isBit transformedBitIsBoolean
              nullCatalogMeansCurrent nullDatabaseMeansCurrent databaseTerm useCatalogTerm
              useInformationSchema useMysqlMetadata useOldAliasMetadataBehavior blankTableNameMeta
              createDatabaseIfNotExist permitMysqlScheme jdbcCompliantTruncation
              autoReconnect autoReconnectForPools maxReconnects initialTimeout failOverReadOnly
              retriesAllDown secondsBeforeRetrySource queriesBeforeRetrySource loadBalanceStrategy
              roundRobinLoadBalance haMode transactionReplay transactionReplaySize
              galeraAllowedState useServerPrepStmts cachePrepStmts
              prepStmtCacheSize prepStmtCacheSqlLimit cacheCallableStmts callableStmtCacheSize
              cacheServerConfiguration cacheResultSetMetadata cacheCodecs useLocalSessionState
              useLocalTransactionState elideSetAutoCommits alwaysSendSetIsolation
              enableQueryTimeouts maintainTimeStats useUsageAdvisor useReadAheadInput
              rewriteBatchedStatements useBulkStmts useBulkStmtsForInserts useBatchMultiSend
              usePipelineAuth disablePipeline useCompression useCursorFetch defaultFetchSize maxRows
              useAffectedRows useFetchSizeWithLongColumn maxAllowedPacket maxAllowedColumns
              allowLocalInfile allowLoadLocalInfile allowLoadLocalInfileInPath allowUrlInLocalInfile
              sessionVariables initSql transactionIsolation
              socketTimeout netTimeoutForStreamingResults
              tcpKeepAlive tcpNoDelay tcpRcvBuf tcpSndBuf tcpTrafficClass tcpAbortiveClose
              connectionAttributes connectionCollation useResetConnection pinGlobalTxToPhysicalConnection
              logger profileSQL logSlowQueries slowQueryThresholdMillis dumpQueriesOnException
              dumpQueriesOnException includeInnodbStatusInDeadlockExceptions
              includeThreadDumpInDeadlockExceptions maxQuerySizeToLog autoGenerateTestcaseScript
              paranoid allowNanAndInf generateSimpleParameterMetadata
              poolName maxPoolSize minPoolSize maxIdleTime registerJmxPool poolValidMinDelay
              defaultAuthenticationPlugin authenticationPlugins uuidAsString
              """)
          .kept(
              """
              user password
              keyStore keyStorePassword keyStoreType keyPassword fallbackToSystemKeyStore
              trustStore trustStorePassword trustStoreType fallbackToSystemTrustStore
              enabledSslProtocolSuites enabledSslCipherSuites tlsSocketType
              serverRsaPublicKeyFile allowPublicKeyRetrieval restrictedAuth permitRedirect
              credentialType servicePrincipalName localSocketAddress socketFactory
              tcpKeepIdle tcpKeepInterval tcpKeepCount
              """)
          .renamed("clientCertificateKeyStoreUrl", "keyStore")
          .renamed("clientCertificateKeyStorePassword", "keyStorePassword")
          .renamed("clientCertificateKeyStoreType", "keyStoreType")
          .renamed("trustCertificateKeyStoreUrl", "trustStore")
          .renamed("trustCertificateKeyStorePassword", "trustStorePassword")
          .renamed("trustCertificateKeyStoreType", "trustStoreType")
          .renamed("tlsVersions enabledTLSProtocols tls-version", "enabledSslProtocolSuites")
          .renamed("tlsCiphersuites", "enabledSslCipherSuites")
          .time("connect_timeout", "connectTimeout", 1_000)
          .time("connectTimeout", "connectTimeout", 1)
          .granted("autocommit", Set.of("true", "1"), "each turn is a transaction of its own")
          .granted(
              "allowMultiQueries", Set.of("true"), "a turn is one packet of several statements")
          .granted("readOnlyPropagatesToServer readOnly", Set.of("false"), "the storage writes")
          .refused("ssl-cert ssl-key sslidentity sslpassword", CLIENT_CERTIFICATE)
          .refused(
              "ssl-capath ssl-crl ssl-crlpath", "name a file with certificates by sslrootcert");

  private MysqlParameters() {}
}
