/** Which cores and devices of a node a job gets when it asks for generic resources. */
package baton.controller.rules.gres.fit;
