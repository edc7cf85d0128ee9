package io.querator.node.recorded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.querator.storage.TestMysql;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/// A database of a test that can be written down as text, and be filled with such text.
public interface TextDatabase {
  /// Which there are.
  enum Kind {
    POSTGRES {
      @Override
      public TextDatabase fresh() {
        return new PostgresText();
      }
    },
    MYSQL {
      @Override
      public TextDatabase fresh() {
        return new MysqlText(TestMysql.Kind.MYSQL);
      }
    },
    MARIADB {
      @Override
      public TextDatabase fresh() {
        return new MysqlText(TestMysql.Kind.MARIADB);
      }
    },
    MONGODB {
      @Override
      public TextDatabase fresh() {
        return new MongoText();
      }
    };

    /// An empty database.
    public abstract TextDatabase fresh();

    /// How the names of its files begin.
    String file() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /// Those of a node that keeps its queues here.
  List<String> flags();

  /// To be called on an empty database whose [#lines] will be asked for.
  default void watch() {}

  /// Everything that is in it.
  List<String> lines();

  /// Counts the [#lines] that contain a payload.
  default long countLinesWith(String payload) {
    String hex = HexFormat.of().formatHex(payload.getBytes(UTF_8));
    String base64 = Base64.getEncoder().encodeToString(payload.getBytes(UTF_8));
    return lines().stream().filter(row -> row.contains(hex) || row.contains(base64)).count();
  }

  /// Fills it while it is empty.
  void fill(List<String> lines);

  /// Has the idempotency keys been seen just now: they count for some minutes only.
  void renewKeys();

  /// Runs the output of `querator outbox ddl`.
  void createOutbox(String ddl);

  /// Lets a node claim and send the outbox's first batch, but not close it.
  void blockOutbox();

  /// Undoes [#blockOutbox] after the node has stopped, and leaves the batch's rows in the table.
  void unblockOutbox();

  /// Commits rows for [OpenOutboxBatch#QUEUE] together, with these ids and payloads such as `row
  /// 1`.
  void insertOutboxRows(int first, int last);

  long countOutboxRows();
}
