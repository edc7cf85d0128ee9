package io.querator.cli.connection;

import io.querator.cli.shell.Shell;
import io.querator.cli.text.PathArgument;
import io.querator.cli.text.UsageException;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The contexts of this user, and which of them is in use.
final class Contexts {
  private static final String CURRENT = "current";
  private static final String PREVIOUS = "previous";
  private static final String URL = ".url";
  private static final String KEY = ".api-key";
  private static final String TLS_AUTHORITY = ".tls-authority";
  private static final String TLS_CERTIFICATE = ".tls-certificate";
  private static final String TLS_KEY = ".tls-key";

  private final Shell shell;
  private final SettingsFile file;
  private final Properties saved;

  Contexts(Shell shell) {
    this.shell = shell;
    file = SettingsFile.named("contexts", shell);
    saved = file.read();
  }

  List<String> names() {
    Stream<String> added =
        saved.stringPropertyNames().stream()
            .filter(key -> key.endsWith(URL))
            .map(key -> key.substring(0, key.length() - URL.length()));
    return Stream.concat(Stream.of(LocalNode.NAME), added.sorted()).toList();
  }

  String current() {
    return shell.variable("QUERATOR_CONTEXT").orElse(saved.getProperty(CURRENT, LocalNode.NAME));
  }

  String previous() {
    return saved.getProperty(PREVIOUS, LocalNode.NAME);
  }

  Context get(String name) {
    if (name.equals(LocalNode.NAME)) {
      return new Context(List.of(new LocalNode(shell).url()), null, Context.NO_FILES);
    }
    checkExists(name);
    String key = saved.getProperty(name + KEY);
    return new Context(
        Context.urls(saved.getProperty(name + URL, "")),
        key == null ? null : Context.key(key),
        TlsOptions.files(
            path(name + TLS_AUTHORITY), path(name + TLS_CERTIFICATE), path(name + TLS_KEY)));
  }

  void put(String name, Context context) throws IOException {
    if (!name.matches("\\w[\\w-]{0,63}")) {
      throw new UsageException(
          "the name of a context has up to 64 letters, digits, '_' and '-', not '" + name + "'");
    }
    forget(name);
    set(name + URL, context.urlText());
    set(name + KEY, context.key() == null ? null : context.key().text());
    set(name + TLS_AUTHORITY, context.tls().authority());
    set(name + TLS_CERTIFICATE, context.tls().certificate());
    set(name + TLS_KEY, context.tls().key());
    file.write(saved);
  }

  void use(String name) throws IOException {
    checkExists(name);
    set(PREVIOUS, saved.getProperty(CURRENT, LocalNode.NAME));
    set(CURRENT, name);
    file.write(saved);
  }

  void remove(String name) throws IOException {
    checkExists(name);
    forget(name);
    saved.remove(CURRENT, name);
    saved.remove(PREVIOUS, name);
    file.write(saved);
  }

  private void forget(String name) {
    if (name.equals(LocalNode.NAME)) {
      throw new UsageException("'local' is always the node of this machine, and cannot be changed");
    }
    saved.keySet().removeIf(key -> key.toString().startsWith(name + "."));
  }

  void checkExists(String name) {
    if (!names().contains(name)) {
      throw new UsageException(
          "there is no context '" + name + "', only " + String.join(", ", names()));
    }
  }

  private void set(String key, @Nullable Object value) {
    if (value != null) {
      saved.setProperty(
          key, (value instanceof Path path ? path.toAbsolutePath() : value).toString());
    }
  }

  private @Nullable Path path(String key) {
    String text = saved.getProperty(key);
    return text == null ? null : PathArgument.parse(key, text);
  }
}
