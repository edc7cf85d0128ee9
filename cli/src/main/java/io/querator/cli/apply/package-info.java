/// Queue definitions in a YAML file: `querator apply` and `querator definitions`. [DefinitionsFile]
/// reads a file, and [Plan] has a node check it and then applies it. A starting node uses both too.
@NullMarked
package io.querator.cli.apply;

import org.jspecify.annotations.NullMarked;
