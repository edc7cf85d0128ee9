/// Limits the failed logins to a database. See [LoginBackoff].
@NullMarked
package io.querator.storage.login;

import org.jspecify.annotations.NullMarked;
