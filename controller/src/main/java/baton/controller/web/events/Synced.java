package baton.controller.web.events;

import java.util.List;

/**
 * The data of the event {@code synced}, which ends the snapshot.
 *
 * @param unknown the ids that were asked for, but name no job that the viewer may see
 */
public record Synced(List<String> unknown) {}
