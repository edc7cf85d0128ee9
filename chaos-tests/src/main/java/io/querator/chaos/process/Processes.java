package io.querator.chaos.process;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// Starts the processes of one run.
public interface Processes extends AutoCloseable {
  /// @param prefix a command that runs the node on its host
  /// @param jvm further options for its JVM
  /// @param settings environment variables
  /// @param output gets each line that the node prints
  record NodeLaunch(
      String name,
      Path jar,
      List<String> prefix,
      List<String> jvm,
      Map<String, String> settings,
      Consumer<String> output) {}

  /// The folder for the data of nodes and databases. It is removed in the end.
  Path directory();

  /// The working directory of a node.
  default Path home(String node) {
    return directory().resolve(node);
  }

  NodeChild startNode(NodeLaunch launch) throws IOException;

  /// Runs the method `main` of a class of the chaos tests.
  ///
  /// @param log gets what the process prints
  Child startWorker(Class<?> main, List<String> arguments, Path log) throws IOException;

  /// Sets by how much the wall clock of a node is ahead. This also applies to its later starts.
  void moveClock(String node, int millis) throws IOException;

  /// Returns a port on which a node can listen across its restarts.
  int freePort() throws IOException;

  /// Whether the nodes are processes of the operating system. Only then do they take JVM options,
  /// and commands such as `doctor` can reach them.
  boolean areReal();

  /// Ends the remaining nodes, and removes the [#directory].
  @Override
  void close() throws IOException;
}
