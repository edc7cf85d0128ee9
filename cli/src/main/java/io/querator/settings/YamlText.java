package io.querator.settings;

import io.querator.client.text.NotTextException;
import io.querator.client.text.TextReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.Schema;

/// The text of a YAML file. It is parsed only into nodes, so that every value keeps its line and
/// its spelling.
public final class YamlText {
  private final String text;
  private final List<String> lines;

  /// Opens a file or stdin.
  @FunctionalInterface
  public interface Opener {
    InputStream open() throws IOException;
  }

  /// The file cannot be read, or is not YAML.
  public static final class InvalidException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int line;
    private final int column;

    private InvalidException(int line, int column, String message) {
      super(message);
      this.line = line;
      this.column = column;
    }

    /// Starts at 1.
    public int line() {
      return line;
    }

    /// Starts at 1.
    public int column() {
      return column;
    }

    public String problem() {
      return String.valueOf(getMessage());
    }
  }

  public YamlText(String text) {
    this.text = text.replaceAll("\r\n?", "\n");
    lines = this.text.lines().toList();
  }

  /// @throws InvalidException if the input is unreadable, too large, or not text
  public static YamlText read(Opener opener, int mebibytesMax) {
    try (InputStream in = opener.open()) {
      byte[] bytes = in.readNBytes((mebibytesMax << 20) + 1);
      if (bytes.length > mebibytesMax << 20) {
        throw new InvalidException(1, 1, "is larger than " + mebibytesMax + " MiB");
      }
      return new YamlText(TextReader.decode(bytes));
    } catch (NoSuchFileException e) {
      throw new InvalidException(1, 1, "there is no such file");
    } catch (AccessDeniedException e) {
      throw new InvalidException(1, 1, "cannot be read: permission denied");
    } catch (NotTextException e) {
      throw new InvalidException((int) e.line(), 1, e.getMessage());
    } catch (IOException e) {
      throw new InvalidException(1, 1, "cannot be read: " + e.getMessage());
    }
  }

  /// Returns the root of each document.
  ///
  /// @param aliasesMax how many aliases may refer to mappings and lists
  /// @throws InvalidException if the text is not YAML
  public List<Node> documents(Schema schema, int aliasesMax) {
    LoadSettings settings =
        LoadSettings.builder()
            .setUseMarks(true)
            // `{{ name }}` is such a key. The parser would refuse it without naming its line.
            .setAllowNonScalarKeys(true)
            .setSchema(schema)
            .setMaxAliasesForCollections(aliasesMax)
            .setCodePointLimit(Integer.MAX_VALUE)
            .setBufferSize(text.length() + 1)
            .build();
    try {
      List<Node> documents = new ArrayList<>();
      new Compose(settings).composeAllFromString(text).forEach(documents::add);
      return documents;
    } catch (MarkedYamlEngineException e) {
      throw syntaxError(e);
    } catch (ReaderException e) {
      int line = (int) text.substring(0, text.indexOf(e.getCodePoint()) + 1).lines().count();
      throw new InvalidException(
          line, 1, "is not valid YAML: remove the character U+%04X".formatted(e.getCodePoint()));
    } catch (YamlEngineException e) {
      throw new InvalidException(1, 1, "is not valid YAML: " + e.getMessage());
    } catch (StackOverflowError e) {
      // The parser is recursive, and has no limit on nesting.
      throw new InvalidException(1, 1, "is nested too deeply");
    }
  }

  private InvalidException syntaxError(MarkedYamlEngineException e) {
    int line = e.getProblemMark().map(Mark::getLine).orElse(0) + 1;
    int column = e.getProblemMark().map(Mark::getColumn).orElse(0) + 1;
    int start = e.getContextMark().map(mark -> mark.getLine() + 1).orElse(line);
    String context = e.getContext() == null || e.getContext().isEmpty() ? "" : e.getContext() + " ";
    String advice =
        line > lines.size()
            ? ""
            : YamlHints.quotingAdvice(lines.get(line - 1), context.contains("flow"));
    if (advice.isEmpty() || !advice(line).isEmpty()) {
      advice = YamlHints.advice(lines.subList(0, Math.min(line, lines.size())), 1);
    }
    if (advice.isEmpty() && start < line && context.contains("scanning")) {
      advice = "; it starts in line " + start;
    }
    return new InvalidException(
        line, column, "is not valid YAML: " + context + e.getProblem() + advice);
  }

  /// Returns a hint about hard-to-see characters in a line, to append to an error. It can be empty.
  public String advice(int line) {
    return line > lines.size() ? "" : YamlHints.advice(lines.subList(line - 1, line), line);
  }

  /// Whether a value is in typographic quotes, which YAML reads as a part of the value.
  public static boolean hasTypographicQuotes(ScalarNode scalar) {
    return scalar.isPlain() && YamlHints.isQuoted(scalar.getValue());
  }

  /// Reads a boolean as YAML 1.1 or 1.2 spells it.
  ///
  /// @throws IllegalArgumentException if the text is not a boolean
  public static boolean parseBoolean(String text) {
    return switch (text.strip().toLowerCase(Locale.ROOT)) {
      case "true", "yes", "on" -> true;
      case "false", "no", "off" -> false;
      default -> throw new IllegalArgumentException("must be true or false, not '" + text + "'");
    };
  }

  /// Whether a node has a tag that is meant for another tool, such as `!env` or `!vault`.
  public static boolean hasCustomTag(Node node) {
    return !node.getTag().getValue().startsWith(Tag.PREFIX);
  }

  /// Names the kind of a node for an error message.
  public static String describe(Node node) {
    return switch (node) {
      case MappingNode _ -> "keys";
      case SequenceNode _ -> "a list";
      default -> "a value";
    };
  }
}
