/// Parsers for command-line values.
@NullMarked
package io.querator.cli.text;

import org.jspecify.annotations.NullMarked;
