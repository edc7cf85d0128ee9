package io.querator.node.access;

import io.querator.access.AccessData;
import io.querator.access.AccessRecord.FirstStart;
import io.querator.access.KeyText;
import io.querator.client.text.TextReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates the initial API key when a cluster first starts with authentication. The operator uses
/// it to create further keys.
///
/// The key is written to its file before it becomes valid. A node that crashes in between reuses
/// the file, or deletes it if another node has created the first key meanwhile.
public final class FirstKey {
  /// The key's file, relative to the data folder.
  public static final String FILE = "admin-key";

  private static final Logger log = LoggerFactory.getLogger(FirstKey.class);

  private final AccessData data;
  private final Path file;

  /// A temporary file that is renamed to `file` once the key has been written.
  private final Path unfinished;

  private final String node;

  /// @param folder the data folder
  public FirstKey(AccessData data, Path folder, String node) {
    this.data = data;
    file = folder.resolve(FILE);
    unfinished = folder.resolve(FILE + ".new");
    this.node = node;
  }

  /// Creates the key, unless this or another node has already done so.
  ///
  /// @return the key, if it was made now
  /// @throws IOException if its file cannot be written or read
  public Optional<String> make() throws IOException {
    Files.deleteIfExists(unfinished);
    if (data.book().firstStart() instanceof FirstStart earlier) {
      tidyUp(earlier);
      return Optional.empty();
    }
    String key = Files.exists(file) ? found() : written(data.newKey());
    FirstStart first = data.begin(node, key);
    if (isKnown(key)) {
      log.atInfo().addKeyValue("file", file).log("the first API key is in a file");
      return Optional.of(key);
    }
    leaveTo(first);
    return Optional.empty();
  }

  private boolean isKnown(String key) {
    return data.book().keyByHash(KeyText.hash(key)) != null;
  }

  private void leaveTo(FirstStart first) throws IOException {
    Files.delete(file);
    log.atInfo().addKeyValue("node", first.node()).log("another node has made the first API key");
  }

  /// Deletes a key file left by a crash, if its key never became valid.
  private void tidyUp(FirstStart first) {
    try {
      if (!first.node().equals(node) && Files.exists(file)) {
        String text = TextReader.read(file).strip();
        if (KeyText.isKey(text) && !isKnown(text)) {
          leaveTo(first);
        }
      }
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("file", file)
          .setCause(e)
          .log("cannot check or delete a leftover API key file");
    }
  }

  private String found() throws IOException {
    String key = TextReader.read(file).strip();
    if (!KeyText.isKey(key)) {
      throw new IOException(file + " holds no API key; remove it");
    }
    return key;
  }

  private String written(String key) throws IOException {
    Path folder = Files.createDirectories(file.toAbsolutePath().getParent());
    Files.createFile(unfinished, ownerOnly());
    try (FileChannel channel = FileChannel.open(unfinished, StandardOpenOption.WRITE)) {
      ByteBuffer bytes = ByteBuffer.wrap((key + "\n").getBytes(StandardCharsets.UTF_8));
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      channel.force(true);
    }
    Files.move(unfinished, file);
    if (isPosix()) {
      // The directory entry must be durable before the key becomes valid.
      try (FileChannel names = FileChannel.open(folder, StandardOpenOption.READ)) {
        names.force(true);
      }
    }
    return key;
  }

  private static boolean isPosix() {
    return FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
  }

  private static FileAttribute<?>[] ownerOnly() {
    return isPosix()
        ? new FileAttribute<?>[] {
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
        }
        : new FileAttribute<?>[0];
  }
}
