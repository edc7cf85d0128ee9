/// Reads YAML, placeholders and paths, for a node's settings and for the command line. It imports
/// neither of them. Start at [YamlText].
@NullMarked
package io.querator.settings;

import org.jspecify.annotations.NullMarked;
