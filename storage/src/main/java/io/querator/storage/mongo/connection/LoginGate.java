package io.querator.storage.mongo.connection;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.MongoCommandException;
import com.mongodb.MongoCredential;
import com.mongodb.MongoSecurityException;
import com.mongodb.connection.ClusterDescription;
import com.mongodb.connection.ServerDescription;
import com.mongodb.connection.ServerId;
import com.mongodb.event.ConnectionPoolClearedEvent;
import com.mongodb.event.ConnectionPoolListener;
import com.mongodb.event.ConnectionReadyEvent;
import com.mongodb.event.ServerDescriptionChangedEvent;
import com.mongodb.event.ServerListener;
import com.mongodb.selector.ServerSelector;
import io.querator.storage.login.LoginAttempts;
import io.querator.storage.login.LoginBackoff;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/// Applies a [LoginBackoff] to one driver client. Thread-safe.
///
/// The driver has no hook before a login, but it selects a server before each operation. During a
/// pause that selection fails, unless the client still has connections that are logged in.
final class LoginGate implements ServerSelector, ServerListener, ConnectionPoolListener {
  private final LoginAttempts attempts;
  private final MongoCredential credential;
  private final String password;
  private final Set<ServerId> loggedIn = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean wasAccepted = new AtomicBoolean();

  private LoginGate(LoginAttempts attempts, MongoCredential credential, String password) {
    this.attempts = attempts;
    this.credential = credential;
    this.password = password;
  }

  static void apply(
      LoginBackoff logins, ConnectionString url, MongoClientSettings.Builder builder) {
    if (url.getCredential() instanceof MongoCredential credential
        && credential.getPassword() instanceof char[] password) {
      String account =
          credential.getSource() + "." + credential.getUserName() + "@" + url.getHosts();
      LoginGate gate = new LoginGate(logins.attempts(account), credential, new String(password));
      builder
          .applyToClusterSettings(cluster -> cluster.serverSelector(gate))
          .applyToServerSettings(server -> server.addServerListener(gate))
          .applyToConnectionPoolSettings(pool -> pool.addConnectionPoolListener(gate));
    }
  }

  @Override
  public List<ServerDescription> select(ClusterDescription cluster) {
    if (loggedIn.isEmpty() && attempts.pausedBy(password) instanceof Exception last) {
      throw new MongoSecurityException(credential, last.getMessage(), last.getCause());
    }
    return cluster.getServerDescriptions();
  }

  @Override
  public void connectionReady(ConnectionReadyEvent event) {
    loggedIn.add(event.getConnectionId().getServerId());
    wasAccepted.set(true);
    attempts.forget(password);
  }

  @Override
  public void connectionPoolCleared(ConnectionPoolClearedEvent event) {
    loggedIn.remove(event.getServerId());
  }

  /// The driver also wraps a network error during a login, so the cause must be a refusal.
  @Override
  public void serverDescriptionChanged(ServerDescriptionChangedEvent event) {
    if (event.getNewDescription().getException() instanceof MongoSecurityException error
        && error.getCause() instanceof MongoCommandException cause
        && MongoErrors.isForAPerson(cause)) {
      attempts.refused(password, error);
      loggedIn.clear();
      if (wasAccepted.getAndSet(false)) {
        attempts.replaced(password);
      }
    }
  }
}
