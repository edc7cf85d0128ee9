package io.querator.storage.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// URLs as hosting companies and the documents of other tools show them.
final class HostedUrlTest {
  private static DatabaseSettings settings(String url) {
    return new DatabaseSettings("s", url, null, null, "querator", 4, Duration.ofSeconds(10), true);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "postgresql://u:p@ep-cool-1-pooler.eu.aws.neon.tech/db?sslmode=require&channel_binding=require"
            + " | ''",
        "postgres://u:p@h/db?sslmode=require&options=endpoint%3Dep-cool-1 | ''",
        "postgresql://u:p@h:25060/defaultdb?sslmode=require&target_session_attrs=read-write | ''",
        "postgres://u:p@h/db?connect_timeout=15&application_name=shop | ''",
        "postgresql://postgres.ref:p@aws-0-eu.pooler.supabase.com:6543/postgres?pgbouncer=true&connection_limit=1"
            + " | connection_limit, pgbouncer",
        "postgresql://u:p@h/db?schema=public&pool_timeout=0&pool_mode=transaction | pool_mode,"
            + " pool_timeout, schema",
        "jdbc:postgresql://h:5432/db?user=u&password=p&currentSchema=app&ssl=true&sslmode=require |"
            + " currentSchema",
        "jdbc:postgresql://h/db?prepareThreshold=0&defaultRowFetchSize=10 | defaultRowFetchSize,"
            + " prepareThreshold",
        "postgres://h/db?keepalives=1&replication=false&connect_timeout=-1 | keepalives",
        "jdbc:postgresql://h/db?targetServerType=preferSecondary&service=s | service",
        "postgresql+psycopg2://u:p@h/db?client_encoding=utf8 | +psycopg2",
        "postgresql://app:p@127.0.0.1:5432/app?serverVersion=16&charset=utf8 | charset, serverVersion",
        "mysql://app:p@127.0.0.1:3306/app?serverVersion=10.11.2-MariaDB&charset=utf8mb4 | charset, serverVersion",
        "mongodb://h/app?serverVersion=16&charset=utf8 | charset, serverVersion",
        "postgres://u:p@h/db?pool=5&prepared_statements=false | pool, prepared_statements",
        "postgres://u%40server:p@server.postgres.database.azure.com/db?sslmode=verify-full&sslrootcert=system"
            + " | ''",
        "jdbc:mysql://h:3306/db?useSSL=false&serverTimezone=UTC&allowPublicKeyRetrieval=true&characterEncoding=utf8"
            + " | characterEncoding, serverTimezone",
        "mysql://doadmin:p@db-mysql.b.db.ondigitalocean.com:25060/defaultdb?ssl-mode=REQUIRED | ''",
        "mysql://u:p@h/db?sslaccept=strict | ''",
        "mysql://u:p@h/db?ssl={\"rejectUnauthorized\":true} | ''",
        "mysql+pymysql://u:p@h/db?charset=utf8mb4 | +pymysql, charset",
        "jdbc:mariadb://h/db?useSsl=true&serverSslCert=/ca.pem&connectTimeout=500 | ''",
        "mysql://h/db?sslmode=verify-ca&sslrootcert=system | ''",
        "mysql://h/db?sslmode=disable&trustStore=/store | ''",
        "jdbc:mariadb:sequential://a,b/db?autocommit=true | ''",
        "mongodb+srv://u:p@cluster0.x.mongodb.net/?retryWrites=true&w=majority&appName=Cluster0 |"
            + " ''",
        "mongodb://u:p@a:1,b:2,c:3/db?ssl=true&replicaSet=rs0&authSource=admin&readPreference=primary"
            + " | ''",
        "mongodb://u:p@host/?replicaSet=rs0&readPreference=secondaryPreferred&retryWrites=false | readPreference",
        "mongodb://h/d?readPreference=nearest&readPreferenceTags=dc:east | readPreference, readPreferenceTags",
        "mongodb://u:p@h/db?maxPoolSize=20&connectTimeoutMS=1000 | connectTimeoutMS, maxPoolSize",
      })
  void isAcceptedAsItIsShown(String url, String passedOver) {
    Database.check(settings(url));

    assertThat(String.join(", ", Database.passedOver(settings(url)))).isEqualTo(passedOver);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "postgres://h/d?target_session_attrs=read-only | can be written to",
        "postgres://h/d?readOnly=true | the storage writes",
        "postgres://h/d?ssl_min_protocol_version=TLSv1.3 | the least is TLSv1.2",
        "postgres://h/d?connect_timeout=soon | is a whole number",
        "mysql://h/d?autocommit=false | a transaction of its own",
        "mysql://h/d?allowMultiQueries=false | one packet of several statements",
        "mysql://h/d?ssl-cert=/c.pem&ssl-key=/k.pem | keyStore",
        "mongodb://h/d?w=0 | journals of a majority",
        "mongodb://h/d?w=1 | journals of a majority",
        "mongodb://h/d?journal=false | journals of a majority",
        "mongodb://h/d?tlsCertificateKeyFile=/c.pem | javax.net.ssl.keyStore",
      })
  void isRefusedWithTheReasonWhereTheStorageCannotDoSo(String url, String reason) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Database.check(settings(url)))
        .withMessageContaining(reason);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "postgresql:///db",
        "postgresql:///db?host=/var/run/postgresql",
        "postgresql://u:secret@/db?host=%2Fcloudsql%2Fproject%3Aregion%3Ainstance",
        "postgresql://u:secret@localhost/db?host=/var/run/postgresql",
        "postgresql://u@:5432/db?host=/tmp",
        "postgresql://u:secret@%2Fvar%2Frun%2Fpostgresql:5432/db",
        "postgresql+pg8000://u:secret@/db?unix_sock=/tmp/.s.PGSQL.5432",
        "mysql://u:secret@localhost/db?socket=/run/mysqld.sock",
        "mysql://u:secret@localhost/db?socketPath=/run/mysqld.sock",
        "mysql+pymysql://u:secret@/db?unix_socket=/run/mysqld.sock",
        "mysql://u:secret@unix(/run/mysqld.sock)/db",
        "mysql://u:secret@(/run/mysqld.sock)/db",
        "jdbc:mariadb://localhost/db?localSocket=/run/mysqld.sock",
        "mongodb://u:secret@%2Ftmp%2Fmongodb-27017.sock/db",
      })
  void isRefusedForAUnixSocket(String url) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Database.check(settings(url)))
        .withMessageContaining("Unix sockets are not supported")
        .withMessageNotContaining("secret");
  }
}
