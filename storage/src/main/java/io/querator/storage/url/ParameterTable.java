package io.querator.storage.url;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Defines how each URL parameter of one kind of database is handled. Names match regardless of
/// case and separators: `connectTimeout` equals `connect_timeout`, unless both have an entry.
public final class ParameterTable {
  private sealed interface Meaning {
    /// The parameter is passed to the driver as `property`.
    ///
    /// @param factor converts the value to the driver's unit, or is 0 to pass it unchanged
    record Kept(String property, int factor) implements Meaning {}

    /// The parameter is ignored with a warning, because it is for another tool or is overridden.
    ///
    /// @param unless lower-case values that match the storage's behaviour, and need no warning
    record PassedOver(Set<String> unless) implements Meaning {}

    /// Only `values`, which match the storage's fixed behaviour, are accepted. `why` is the reason.
    record Granted(Set<String> values, String why) implements Meaning {}
  }

  /// The interpreted parameters of a URL.
  ///
  /// @param properties the properties for the driver
  /// @param passedOver the names of ignored parameters
  public record Result(Tls tls, Map<String, String> properties, List<String> passedOver) {
    public Result {
      properties = Map.copyOf(properties);
      passedOver = List.copyOf(passedOver);
    }
  }

  /// Parameters of Prisma, Rails, Django, SQLAlchemy, Symfony, Node.js and Go drivers, and hosted
  /// poolers.
  private static final String OTHER_TOOLS =
      """
      schema connection_limit pool_timeout pgbouncer statement_cache_size socket_timeout
      max_idle_connection_lifetime max_connection_lifetime single_use_connections
      pool pool_mode checkout_timeout reaping_frequency idle_timeout prepared_statements
      statement_limit advisory_locks schema_search_path min_messages encoding reconnect variables
      conn_max_age conn_health_checks atomic_requests disable_server_side_cursors
      pool_size max_overflow pool_recycle pool_pre_ping command_timeout server_settings
      prepared_statement_cache_size async_fallback
      pool_max_conns pool_min_conns pool_max_conn_lifetime pool_max_conn_idle_time
      pool_health_check_period default_query_exec_mode statement_cache_capacity
      description_cache_capacity binary_parameters parseTime loc multiStatements interpolateParams
      max_connections min_connections workaround supa uselibpqcompat timezone
      serverVersion charset
      """;

  /// Driver properties that configure which CAs are trusted.
  private static final Set<String> VERIFYING = Set.of("trustStore", "sslfactory");

  private final Tls.Habits habits;
  private final Map<String, Meaning> rows = new HashMap<>();
  private final Set<String> names = new TreeSet<>(TlsParameters.names());

  public ParameterTable(Tls.Habits habits) {
    this.habits = habits;
    passedOver(OTHER_TOOLS);
  }

  /// Declares parameters that are passed to the driver unchanged.
  ///
  /// @param list names separated by whitespace
  public ParameterTable kept(String list) {
    each(list, name -> new Meaning.Kept(name, 0));
    return this;
  }

  /// Declares parameters that are passed to the driver under the name `property`.
  public ParameterTable renamed(String list, String property) {
    each(list, _ -> new Meaning.Kept(property, 0));
    return this;
  }

  /// Declares a timeout, which is passed to the driver as `property`. It cannot be disabled: a
  /// value of 0 or less selects the default.
  ///
  /// @param factor converts the value to the driver's unit
  public ParameterTable time(String name, String property, int factor) {
    each(name, _ -> new Meaning.Kept(property, factor));
    return this;
  }

  public ParameterTable passedOver(String list) {
    return passedOverUnless(list, Set.of());
  }

  /// Parameters that are ignored with a warning, or silently if they have one of `values`.
  ///
  /// @param values in lower case, which ask for what the storage does anyway
  public ParameterTable passedOverUnless(String list, Set<String> values) {
    each(list, _ -> new Meaning.PassedOver(values));
    return this;
  }

  /// Declares parameters that are accepted only if they match the storage's fixed behaviour.
  ///
  /// @param values the accepted values, in lower case
  /// @param why the reason that is given when another value is rejected
  public ParameterTable granted(String list, Set<String> values, String why) {
    each(list, _ -> new Meaning.Granted(values, why));
    return this;
  }

  public ParameterTable refused(String list, String why) {
    return granted(list, Set.of(), why);
  }

  private void each(String list, Function<String, Meaning> meaning) {
    for (String name : list.strip().split("\\s+")) {
      Meaning row = meaning.apply(name);
      names.add(name);
      rows.put(name, row);
      rows.put(folded(name), row);
    }
  }

  /// A name in lower case without `-` and `_`.
  static String folded(String name) {
    return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "").replace(" ", "");
  }

  /// Interprets the parameters of `url`.
  ///
  /// @throws UnknownParameterException if a parameter is unknown
  /// @throws IllegalArgumentException if a value is not supported; the message says why
  public Result read(UrlParts url) {
    TlsParameters tls = new TlsParameters(habits);
    Map<String, String> properties = new TreeMap<>();
    List<String> passedOver = new ArrayList<>();
    if (!url.driver().isEmpty()) {
      passedOver.add(url.driver());
    }
    new TreeMap<>(url.parameters())
        .forEach((name, value) -> {
          if (tls.take(folded(name), value)) {
            return;
          }
          @Nullable Meaning row = rows.getOrDefault(name, rows.get(folded(name)));
          switch (row) {
            case Meaning.Kept kept -> keep(kept, name, value, properties);
            case Meaning.PassedOver(var unless) -> {
              if (!unless.contains(value.toLowerCase(Locale.ROOT))) {
                passedOver.add(name);
              }
            }
            case Meaning.Granted granted -> check(granted, name, value);
            case null -> throw unknown(name, url);
          }
        });
    if (!Collections.disjoint(properties.keySet(), VERIFYING)) {
      tls.verify();
    }
    return new Result(tls.result(), properties, passedOver);
  }

  /// Omits the name from the error if a value contains `@`, because it may be part of a password.
  private IllegalArgumentException unknown(String name, UrlParts url) {
    return url.parameters().values().stream().anyMatch(value -> value.contains("@"))
        ? new IllegalArgumentException(UrlParts.ENCODE)
        : new UnknownParameterException(name, names);
  }

  private static void keep(
      Meaning.Kept kept, String name, String value, Map<String, String> properties) {
    if (kept.factor() == 0) {
      properties.put(kept.property(), value);
      return;
    }
    if (!value.matches("-?\\d{1,6}")) {
      throw new IllegalArgumentException(
          "'" + name + "' in the url of the database is a whole number");
    }
    int number = Integer.parseInt(value);
    if (number > 0) {
      properties.put(kept.property(), Integer.toString(number * kept.factor()));
    }
  }

  private static void check(Meaning.Granted granted, String name, String value) {
    if (!granted.values().contains(value.toLowerCase(Locale.ROOT))) {
      throw new IllegalArgumentException(
          "the url of the database may not set '" + name + "' so: " + granted.why());
    }
  }
}
