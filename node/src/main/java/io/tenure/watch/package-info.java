/**
 * Watches, as readers of the committed log. A watcher asks for what follows a place, is answered once, and asks again; begin with
 * {@link io.tenure.watch.Watches}. Runs on the network thread, and knows neither sockets nor files nor the core's state.
 */
package io.tenure.watch;
