package io.querator.storage.postgres;

import io.querator.storage.sql.SqlErrors;
import io.querator.storage.url.Tls;
import java.io.FileNotFoundException;
import java.security.GeneralSecurityException;
import java.sql.SQLException;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// Classifies driver and server errors by SQLSTATE. See appendix A of the PostgreSQL manual.
///
/// The server translates its messages and their severities, so only the texts of poolers are read.
final class PostgresErrors implements SqlErrors {
  private static final String LOCK_NOT_AVAILABLE = "55P03";
  private static final String QUERY_CANCELED = "57014";
  private static final String NO_SUCH_PREPARED_STATEMENT = "26000";
  private static final String DUPLICATE_PREPARED_STATEMENT = "42P05";
  static final String UNDEFINED_TABLE = "42P01";
  private static final String UNIQUE_VIOLATION = "23505";
  private static final String INVALID_PASSWORD = "28P01";
  private static final String TOO_MANY_CONNECTIONS = "53300";
  static final String READ_ONLY = "25006";
  static final String COMPLETION_UNKNOWN = "40003";

  /// A transaction has asked for another isolation level after its first query, see [PoolerPrefix].
  static final String ISOLATION_TOO_LATE = "25001";

  /// Proxies use this code when they lose their server, which may have committed.
  private static final String INTERNAL_ERROR = "XX000";

  /// Poolers use this code for all their errors. PostgreSQL uses it only for real protocol
  /// violations, which the driver does not commit.
  private static final String PROTOCOL_VIOLATION = "08P01";

  private static final String FEATURE_NOT_SUPPORTED = "0A000";

  /// Matches a pooler's messages for an unknown user, a wrong password or an unknown database.
  private static final Pattern POOLER_REFUSAL =
      Pattern.compile("authentication failed|does not exist|no such (user|database)");

  /// The server's functions that refuse new ids to avoid a wraparound.
  private static final Set<String> WRAPAROUND_ROUTINES =
      Set.of("GetNewTransactionId", "GetNewMultiXactId");

  @Override
  public Meaning meaning(SQLException error) {
    if (hasEndedSession(error)) {
      return Meaning.UNKNOWN;
    }
    String state = state(error);
    return switch (state) {
      case QUERY_CANCELED, LOCK_NOT_AVAILABLE, ISOLATION_TOO_LATE -> Meaning.NOT_EXECUTED;
      case UNDEFINED_TABLE -> Meaning.NO_TABLE;
      case READ_ONLY -> Meaning.WRONG_SERVER;
      case COMPLETION_UNKNOWN, INTERNAL_ERROR -> Meaning.UNKNOWN;
      default -> byClass(error, state);
    };
  }

  private static Meaning byClass(SQLException error, String state) {
    return switch (state.length() < 2 ? "" : state.substring(0, 2)) {
      case "22", "23" -> Meaning.DATA;
      case "54" -> isWraparound(error) ? Meaning.NOT_EXECUTED : Meaning.TOO_LARGE;
      case "40", "53", "55" -> Meaning.NOT_EXECUTED;
      case "08", "28", "3D", "57", "58" -> Meaning.UNKNOWN;
      case "25", "26", "42", "0A", "3F", "XX" ->
          isFromServer(error) ? Meaning.SETUP : Meaning.UNKNOWN;
      default -> Meaning.UNKNOWN;
    };
  }

  /// Whether the server refuses to write until it has been vacuumed. This error has the same
  /// SQLSTATE as a row that is too large, and its text depends on the version and on `lc_messages`.
  private static boolean isWraparound(SQLException error) {
    return WRAPAROUND_ROUTINES.contains(routine(error));
  }

  /// The name of the server's function that has raised the error, or an empty string.
  private static String routine(SQLException error) {
    return error instanceof PSQLException e
            && e.getServerErrorMessage() instanceof ServerErrorMessage message
            && message.getRoutine() instanceof String routine
        ? routine
        : "";
  }

  /// Whether the server has closed the connection after this error, as it does after the severities
  /// `FATAL` and `PANIC`. The driver then adds an error of its own to the server's.
  private static boolean hasEndedSession(SQLException error) {
    for (SQLException next = error.getNextException();
        next != null;
        next = next.getNextException()) {
      if (state(next).startsWith("08")) {
        return true;
      }
    }
    return false;
  }

  private static boolean isFromServer(SQLException error) {
    return error instanceof PSQLException e && e.getServerErrorMessage() != null;
  }

  @Override
  public boolean isDuplicateKey(SQLException error) {
    return UNIQUE_VIOLATION.equals(error.getSQLState());
  }

  @Override
  public boolean isLockTimeout(SQLException error) {
    return state(error).equals(LOCK_NOT_AVAILABLE);
  }

  @Override
  public boolean isStatementTimeout(SQLException error) {
    return state(error).equals(QUERY_CANCELED);
  }

  @Override
  public boolean isRefusedLogin(SQLException error) {
    String state = state(error);
    return state.startsWith("28")
        || state.startsWith("3D")
        || state.startsWith("42")
        || (state.equals(PROTOCOL_VIOLATION) && POOLER_REFUSAL.matcher(text(error)).find());
  }

  /// The limits of the database and of the server have the same SQLSTATE.
  @Override
  public boolean isUserLimit(SQLException error) {
    return state(error).equals(TOO_MANY_CONNECTIONS)
        && routine(error).equals("InitializeSessionUserId");
  }

  /// Logins by PAM, LDAP or a token fail with the same SQLSTATE as a missing entry in
  /// `pg_hba.conf`, but in another function. Poolers have their own codes.
  boolean isWrongPassword(SQLException error) {
    return state(error).equals(INVALID_PASSWORD)
        || routine(error).equals("auth_failed")
        || text(error).contains("authentication failed");
  }

  /// Whether a login failure looks like a pooler's rejection of the startup options.
  boolean isFromPooler(SQLException error) {
    String state = state(error);
    return (state.equals(PROTOCOL_VIOLATION) || state.equals(FEATURE_NOT_SUPPORTED))
        && !isRefusedLogin(error);
  }

  /// Whether a pooler refuses transactions of several statements.
  boolean isStatementPooling(SQLException error) {
    return state(error).equals(PROTOCOL_VIOLATION) && text(error).contains("statement pooling");
  }

  /// Whether this is a login or certificate error, which an operator must fix.
  boolean isPermanent(SQLException error) {
    return isRefusedLogin(error) || isCertificate(error);
  }

  /// Whether TLS failed because a certificate file is missing or the server is not trusted.
  private static boolean isCertificate(SQLException error) {
    @Nullable Throwable cause = error.getCause();
    while (cause != null
        && !(cause instanceof GeneralSecurityException || cause instanceof FileNotFoundException)) {
      cause = cause.getCause();
    }
    return cause != null;
  }

  /// Formats a permanent error, with advice for the operator.
  String permanent(String what, SQLException error) {
    String hint = isCertificate(error) ? Tls.certificateAdvice() : "";
    return what + ": " + error.getMessage() + hint;
  }

  @Override
  public String text(String what, SQLException error) {
    String state = state(error);
    // A data exception quotes its input, whereas a violated constraint is only named.
    String message = state.startsWith("22") ? WITHHELD : error.getMessage();
    return what + ": " + message + " (SQLSTATE " + state + ")" + hint(state);
  }

  /// Returns advice to append to the error message, or an empty string.
  private static String hint(String state) {
    return switch (state) {
      case NO_SUCH_PREPARED_STATEMENT, DUPLICATE_PREPARED_STATEMENT ->
          "; behind a connection pooler, set prepared-statements to false";
      case READ_ONLY ->
          "; the database is read-only: wait for the end of a switchover, or let the url lead to"
              + " the primary";
      default -> "";
    };
  }

  private static String text(SQLException error) {
    return String.valueOf(error.getMessage());
  }

  private static String state(SQLException error) {
    @Nullable String state = error.getSQLState();
    return state == null ? "" : state;
  }
}
