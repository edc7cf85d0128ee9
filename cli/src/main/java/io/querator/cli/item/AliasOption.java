package io.querator.cli.item;

import io.querator.cli.text.UsageException;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The option that names an item by its alias, in place of an id.
public final class AliasOption {
  private static final Pattern ALIAS = Pattern.compile("[!-~]{1,128}");

  @Option(names = "--alias", paramLabel = "NAME", description = "the item's alias, in place of ID")
  private @Nullable String alias;

  /// @throws UsageException if the text is not a valid alias
  static String checked(String alias) {
    if (!ALIAS.matcher(alias).matches()) {
      throw new UsageException("an alias has 1 to 128 visible ASCII characters, without spaces");
    }
    return alias;
  }

  public boolean isGiven() {
    return alias != null;
  }

  /// Returns the alias, or an empty string if the option is absent.
  public String text() {
    return alias == null ? "" : checked(alias);
  }

  /// @throws UsageException unless the command has either ids or an alias
  public void check(boolean hasIds) {
    if (hasIds == isGiven()) {
      throw new UsageException(
          hasIds ? "give an ID or --alias, not both" : "ID is missing; give an ID or --alias");
    }
  }

  /// Returns `id`, or the origin of the item that has the alias.
  public String resolve(@Nullable String id, ItemLookup lookup) {
    check(id != null);
    return id == null ? lookup.originOf(text()) : id;
  }

  /// Returns `ids`, or the origin of the item that has the alias.
  public List<String> resolveAll(List<String> ids, ItemLookup lookup) {
    check(!ids.isEmpty());
    return ids.isEmpty() ? List.of(lookup.originOf(text())) : ids;
  }
}
