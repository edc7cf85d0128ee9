/// Reads the YAML of a node's settings and of queue definitions. Start at [YamlText].
@NullMarked
package io.querator.cli.yaml;

import org.jspecify.annotations.NullMarked;
